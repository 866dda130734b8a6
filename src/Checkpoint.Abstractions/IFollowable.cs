namespace Checkpoint;

/// <summary>A handle of the library, which can follow its checkpoint with fewer calls than <see cref="ICheckpoint"/> allows.</summary>
internal interface IFollowable
{
    /// <returns>Null until <c>checkpoint upgrade</c> has raised a cluster of 0.9.</returns>
    ValueTask<IAsyncEnumerable<List<FollowedSection>>?> TryFollowAsync(CancellationToken cancel);
}
