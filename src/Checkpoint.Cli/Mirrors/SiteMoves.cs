using Checkpoint.Cli.Connection;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>The checkpoints that have moved away from a cluster, and to which it therefore takes no write.</summary>
internal static class SiteMoves
{
    /// <summary>Whether a cluster or a mirror knows of moves. One of 0.9 would end the session at such a command.</summary>
    public static async Task<bool> AreKnownAsync(HostLink link, CancellationToken cancel) =>
        (await link.AskAsync<NodeHosts>(new GetNodeHosts(), cancel)).Protocol >= ProtocolFor.MovedCheckpoints;

    public static async Task<List<CheckpointName>> FindAsync(HostLink link, Func<MoveRecord.Moved, bool> isMeant, CancellationToken cancel)
    {
        if (!await AreKnownAsync(link, cancel))
            return [];
        var all = await TableOf(link, cancel).ListMovedAsync();
        return [.. all.Where(moved => isMeant(moved.Value)).Select(moved => moved.Key)];
    }

    /// <summary>A name that has not moved gets a record too, because a promoted mirror may tell of its move only later.</summary>
    public static async Task ReleaseAsync(HostLink link, IReadOnlyCollection<CheckpointName> names, CancellationToken cancel)
    {
        var released = new MoveRecord.Released((await link.AskAsync<NodeMirrors>(new GetMirrors(), cancel)).Now);
        await TableOf(link, cancel).ChangeAsync(names, (_, _) => released);
    }

    private static MoveTable TableOf(HostLink link, CancellationToken cancel) => new(command => link.CallAsync<Result?>(
        async client =>
        {
            var answer = await client.Calls.TryCallAsync(command, cancel);
            return answer.Status == AisStatus.Ok ? answer.Body : throw new CheckpointException(answer.Status, answer.Reason);
        },
        cancel));
}
