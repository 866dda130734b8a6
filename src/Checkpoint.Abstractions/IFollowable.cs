namespace Checkpoint;

/// <summary>A handle of the library, which can follow its checkpoint with fewer calls than <see cref="ICheckpoint"/> allows.</summary>
internal interface IFollowable
{
    /// <returns>Null if the application has wrapped the handle behind this one.</returns>
    ValueTask<IAsyncEnumerable<List<FollowedSection>>?> TryFollowAsync(CancellationToken cancel);
}
