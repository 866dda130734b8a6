using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>One client process that wants to own sections, as many others do, and dies some time.</summary>
public sealed class SimSession(SimWorld world, SimHost host)
{
    private static readonly SectionId[] Wanted = [new("e0"), new("e1")];

    private readonly OwnedSections _owned = new();
    private readonly List<SessionEffect> _effects = [];
    private readonly Dictionary<ulong, (SimCheckpoint Checkpoint, SectionId Section)> _asked = [];
    private ulong _number;

    public SessionId Id { get; } = world.Random.Session(isRelayed: false);

    public SimHost Host => host;

    public bool IsEnded { get; private set; }

    /// <summary>What it was told that it owns.</summary>
    public List<(SimCheckpoint Checkpoint, SectionId Section)> Created { get; } = [];

    /// <summary>Nothing of what it asked for is on its way.</summary>
    public bool IsQuiet => !host.IsAlive || (_asked.Count == 0 && _owned.IsDeleted);

    public void Run()
    {
        if (!host.IsAlive || IsEnded || !world.IsFaulty)
            return;
        if (world.Random.Chance(0.08))
            End();
        else if (_asked.Count < 2)
            Create();
        if (!IsEnded && Created is [.., var (checkpoint, section)])
            Ask(new ReplicaAgentProtocol.Query(++_number, checkpoint.Incarnation, new QueryBody.FindOwner(section), Now.After(250 * Millisecond)));
        world.At(world.Random.Between(5, 120) * Millisecond, Run);
    }

    /// <summary>The kernel closes its connection.</summary>
    public void End()
    {
        IsEnded = true;
        _owned.End();
        Proceed();
    }

    public void OnOutput(MachineOutput output)
    {
        if (output is not MachineOutput.Reply reply || reply.Caller != this)
            return;
        if (_asked.Remove(reply.Message.Number, out var created))
        {
            if (reply.Message.Status == AisStatus.Ok)
                Created.Add(created);
        }
        else if (reply.Message is ReplicaAgentProtocol.QueryAnswer answer)
        {
            if (answer.Result is QueryResult.OwnerFound found && found.Owner.Session == Id)
                world.Owners.OnConfirmed(this, found);
        }
        else if (_owned.Answered(reply.Message, Now))
        {
            world.At(0, Proceed);
        }
    }

    private SessionNow Now => new(host.ClockAt(world.Time));

    private void Create()
    {
        var live = world.Checker.Checkpoints.Where(checkpoint => checkpoint is { IsCreated: true, WasDeletionAsked: false, IsSynchronous: true }).ToArray();
        if (live.Length == 0)
            return;
        var (checkpoint, section) = (world.Random.Pick(live), world.Random.Pick(Wanted));
        _owned.Add(checkpoint.Incarnation);
        _asked.Add(++_number, (checkpoint, section));
        var create = new ContentOp.CreateSection(section, AisTime.End, Id.Value.ToByteArray()) { Owner = SectionOwner.Asker };
        Ask(new ReplicaAgentProtocol.Change(_number, checkpoint.Incarnation, Id, 0, create, Now.After(world.Random.Between(300, 2500) * Millisecond)));
    }

    private void Proceed()
    {
        if (!host.IsAlive)
            return;
        _owned.Proceed(Id, () => ++_number, Now, _effects);
        var commands = _effects.Cast<SessionEffect.ToAgent>().Select(effect => effect.Command).ToArray();
        _effects.Clear();
        foreach (var command in commands)
            Ask(command);
        if (!_owned.IsDeleted)
            world.At(20 * Millisecond, Proceed);
    }

    private void Ask(ReplicaAgentProtocol.AgentCommand command) => world.Step(host, new MachineInput.Local(command, this));
}
