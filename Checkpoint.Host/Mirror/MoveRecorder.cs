using Checkpoint.Actors.Mirror;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Records at the first site which names a promotion selects, so that its hosts refuse writes to them.</summary>
/// <param name="name">The mirror's.</param>
internal sealed class MoveRecorder(string name, MirrorMachine machine)
{
    /// <summary>What the changed sections said before. A release at the time 0 says as little as no section.</summary>
    private readonly Dictionary<SectionId, MoveRecord> _replaced = [];

    /// <param name="roundTime">When the promoted copy was taken; null if the last round is yet to come.</param>
    /// <exception cref="Exception">One for which <see cref="HostSession.Ends"/> is true.</exception>
    public void Record(HostSession session, Move move, long? roundTime)
    {
        var site = (NodeMirrors)session.Call(new GetMirrors())!;
        if (site.Cluster != machine.Cluster)
            throw new CheckpointException(AisStatus.Exist, $"{session.Address} is of another cluster");
        var protocol = ((NodeHosts)session.Call(new GetNodeHosts())!).Protocol;
        if (protocol < HostProtocol.Oldest)
        {
            throw new CheckpointException(
                AisStatus.NotSupported, $"with host protocol {protocol}, the first site cannot refuse writes to the moved checkpoints");
        }

        var at = roundTime ?? TableOf(session).ReadAsync().GetAwaiter().GetResult().NextTime(site.Now);
        Write(session, [.. move.Patterns.Select(names => new MoveRecord(move.Target, names, name, at))], (record, present) =>
        {
            if (!record.Replaces(present))
                return false;
            _replaced.TryAdd(record.Section, present ?? record with { Mirror = null, At = 0 });
            return true;
        });
    }

    /// <summary>What another promotion had moved before stays so.</summary>
    /// <inheritdoc cref="Record" path="/exception"/>
    public void Undo(HostSession session)
    {
        Write(session, _replaced.Values, (_, _) => true);
        _replaced.Clear();
    }

    /// <summary>Each call of the session blocks, so a task of the table has ended when it is returned.</summary>
    private static MoveTable TableOf(HostSession session) => new(command => Task.FromResult(session.Call(command)));

    private static void Write(HostSession session, IReadOnlyCollection<MoveRecord> records, Func<MoveRecord, MoveRecord?, bool> replaces) =>
        TableOf(session).WriteAsync(records, replaces).GetAwaiter().GetResult();
}
