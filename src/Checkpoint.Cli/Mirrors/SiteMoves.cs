using Checkpoint.Cli.Connection;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>The checkpoints that have moved away from a cluster, and to which it therefore takes no write.</summary>
internal static class SiteMoves
{
    public static Task<MoveList> ReadAsync(HostLink link, CancellationToken cancel) => TableOf(link, cancel).ReadAsync();

    /// <summary>No mirror follows a checkpoint with the level memory, so no promotion moves it.</summary>
    public static async Task<bool> IsSavedAsync(HostLink link, CheckpointName name, CancellationToken cancel) =>
        (await link.AskAsync<NodeStore>(new GetNodeStore(name), cancel)).Level != SaveLevel.Memory;

    /// <summary>Names that have not moved get a record too, because a promoted mirror may tell of their move only later.</summary>
    /// <param name="peer">The cluster from which they return.</param>
    public static async Task ReleaseAsync(HostLink link, Guid peer, IEnumerable<NamePattern> patterns, CancellationToken cancel)
    {
        var at = await NextTimeAsync(link, await ReadAsync(link, cancel), cancel);
        await TableOf(link, cancel).WriteAsync([.. patterns.Select(names => new MoveRecord(peer, names, null, at))], (_, _) => true);
    }

    /// <returns>Whether the mirror had moved anything.</returns>
    public static async Task<bool> ForgetAsync(HostLink link, string mirror, CancellationToken cancel)
    {
        var moves = await ReadAsync(link, cancel);
        var now = await NextTimeAsync(link, moves, cancel);
        var forgotten = moves.Records.Where(record => record.Mirror == mirror).Select(record => record.Forgotten(now)).ToList();
        await TableOf(link, cancel).WriteAsync(forgotten, (_, present) => present?.Mirror == mirror);
        return forgotten.Count > 0;
    }

    private static async Task<long> NextTimeAsync(HostLink link, MoveList moves, CancellationToken cancel) =>
        moves.NextTime((await link.AskAsync<NodeMirrors>(new GetMirrors(), cancel)).Now);

    private static MoveTable TableOf(HostLink link, CancellationToken cancel) => new(command => link.CallAsync<Result?>(
        async client =>
        {
            var answer = await client.Calls.TryCallAsync(command, cancel);
            return answer.Status == AisStatus.Ok ? answer.Body : throw new CheckpointException(answer.Status, answer.Reason);
        },
        cancel));
}
