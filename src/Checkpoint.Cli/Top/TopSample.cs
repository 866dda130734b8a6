using Checkpoint.Cli.Connection;

namespace Checkpoint.Cli.Top;

/// <summary>What a host says of itself and of its cluster at one moment.</summary>
/// <param name="At">Nanoseconds, by the clock of this program.</param>
/// <param name="Checkpoints">None while the host does not serve.</param>
public sealed record TopSample(
    long At,
    SessionProtocol.NodeStatus Status,
    SessionProtocol.Activity Activity,
    IReadOnlyList<SessionProtocol.CheckpointRow> Checkpoints,
    IReadOnlyList<SessionProtocol.LinkRow> Links,
    IReadOnlyList<SessionProtocol.MissingRow> Missing,
    IReadOnlyList<SessionProtocol.TakeoverRow> Takeovers)
{
    /// <exception cref="CliFailure">The host is gone.</exception>
    public static async Task<TopSample> TakeAsync(HostLink link, TimeProvider clock, CancellationToken cancel)
    {
        var status = await link.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        var activity = await link.AskAsync<SessionProtocol.Activity>(new SessionProtocol.GetActivity(), cancel);
        var at = AisTime.FromTimeSpan(clock.GetElapsedTime(0));
        return new TopSample(
            at,
            status,
            activity,
            (await link.TryAskAsync<SessionProtocol.CheckpointList>(new SessionProtocol.ListCheckpoints(), cancel))?.Rows ?? [],
            (await link.AskAsync<SessionProtocol.NodeLinks>(new SessionProtocol.GetNodeLinks(), cancel)).Rows,
            (await link.AskAsync<SessionProtocol.NodeMissing>(new SessionProtocol.GetNodeMissing(), cancel)).Rows,
            (await link.AskAsync<SessionProtocol.Takeovers>(new SessionProtocol.GetTakeovers(), cancel)).Rows);
    }
}
