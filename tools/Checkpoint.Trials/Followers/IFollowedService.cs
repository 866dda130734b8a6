namespace Checkpoint.Trials.Followers;

/// <summary>A service with numbered sections, and one way to follow them through a <see cref="DelayProxy"/>.</summary>
internal interface IFollowedService
{
    string Name { get; }

    /// <summary>Writes past the proxy, with a connection for each writer.</summary>
    Task WriteAsync(int writer, int section, byte[] content, CancellationToken cancel);

    /// <summary>Makes one small call through the proxy.</summary>
    Task PingAsync(CancellationToken cancel);

    /// <summary>Tells the copy of each section, and then of each change, until it is cancelled.</summary>
    Task FollowAsync(NumberCopy copy, CancellationToken cancel);
}
