using Checkpoint.Actors.Mirror;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Records at the first site which checkpoints a promotion moves, so that its hosts refuse writes to them.</summary>
/// <param name="name">The mirror's.</param>
internal sealed class MoveRecorder(string name, MirrorMachine machine)
{
    private readonly HashSet<CheckpointName> _recorded = [];

    /// <param name="roundTime">As in <see cref="MoveRecord.TakesMove"/>.</param>
    /// <exception cref="Exception">One for which <see cref="HostSession.Ends"/> is true.</exception>
    public void Record(HostSession session, Move move, long roundTime)
    {
        if (((NodeMirrors)session.Call(new GetMirrors())!).Cluster != machine.Cluster)
            throw new CheckpointException(AisStatus.Exist, $"{session.Address} is of another cluster");
        var protocol = ((NodeHosts)session.Call(new GetNodeHosts())!).Protocol;
        if (protocol < ProtocolFor.MovedCheckpoints)
        {
            throw new CheckpointException(
                AisStatus.NotSupported, $"with host protocol {protocol}, the first site cannot refuse writes to the moved checkpoints");
        }

        var moved = new MoveRecord.Moved(name, move.Target);
        Change(session, [.. machine.Saved.States.Select(state => state.Name).Where(move.Includes)], (checkpoint, present) =>
        {
            if (!MoveRecord.TakesMove(present, roundTime))
                return null;
            _recorded.Add(checkpoint);
            return moved;
        });
    }

    /// <summary>What another promotion had moved before stays so.</summary>
    /// <inheritdoc cref="Record" path="/exception"/>
    public void Undo(HostSession session)
    {
        var released = new MoveRecord.Released(((NodeMirrors)session.Call(new GetMirrors())!).Now);
        Change(session, _recorded, (_, _) => released);
        _recorded.Clear();
    }

    /// <summary>Each call of the session blocks, so the task has ended when it is returned.</summary>
    private static void Change(
        HostSession session, IReadOnlyCollection<CheckpointName> names, Func<CheckpointName, MoveRecord?, MoveRecord?> change) =>
        new MoveTable(command => Task.FromResult(session.Call(command))).ChangeAsync(names, change).GetAwaiter().GetResult();
}
