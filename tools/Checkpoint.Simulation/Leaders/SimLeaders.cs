using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Simulation.Standbys;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Leaders;

/// <summary>Creates the checkpoint of the claims and that of the state, and starts the instances of a schedule.</summary>
internal sealed class SimLeaders(SimWorld world)
{
    private IncarnationState? _state;

    public LeaderJudge Judge { get; } = new(world, isSynchronous: world.Seed % 4 != 0);

    public static void OnOutput(MachineOutput output)
    {
        SimClaim.OnOutput(output);
        SimStandbys.OnOutput(output);
    }

    public void OnStarted(SimHost host) => host.Machine.Replicas.Applied += (replica, entry) =>
    {
        if (replica.Id != _state?.Incarnation)
            return;
        Judge.OnApplied(entry);
        if (!Judge.IsSynchronous && host.Shown!.TryRead(replica.Id, LeaderJudge.Sections[0], host.ClockAt(world.Time)) is not null)
            world.Checker.Fail("T2", $"{host.Id} shows local readers what only a follower has read");
    };

    /// <summary>Only one host may be asked for a creation, so a schedule has no leaders if that host fails first.</summary>
    public void Begin()
    {
        if (world.Alive.Where(host => host.Machine.Serves.IsServing).ToArray() is not { Length: > 0 } hosts)
        {
            if (world.IsFaulty)
                world.At(10 * Millisecond, Begin);
            return;
        }

        var (first, second) = (world.Random.Pick(hosts), world.Random.Pick(hosts));
        var id = FencingBase.Next(new(world.Random.Guid()), world.Wall, 0, null);
        var claims = IncarnationState.Of(id, ActiveNames.Checkpoint, ActiveNames.Attributes, first.Id, 0);
        var flags = Judge.IsSynchronous ? CreationFlags.WriteAllReplicas : CreationFlags.WriteActiveReplica;
        _state = IncarnationState.Of(new(world.Random.Guid()), new("state"), SimCheckpoint.Attributes with { Flags = flags }, second.Id, 0);
        Create(first, claims, () => Create(second, _state, () => StartInstances(id)));
    }

    /// <summary>The last one starts late, and may be elected before it has a copy.</summary>
    private void StartInstances(IncarnationId claims)
    {
        for (var index = 1; index <= world.Profile.Leaders; index++)
        {
            var delay = index < world.Profile.Leaders ? 0 : world.Random.Between(0, world.Profile.FaultTime / 2);
            world.At(delay, new SimInstance(world, Judge, claims, _state!).Start);
        }
    }

    private void Create(SimHost host, IncarnationState state, Action created)
    {
        var create = new Control(0, state.Incarnation, new ControlBody.Create(state), host.ClockAt(world.Time) + Second);
        world.Step(host, new MachineInput.Local(create, (Action<IReply>)OnReply));

        void OnReply(IReply reply)
        {
            if (reply.Status == AisStatus.Ok)
                world.At(0, created);
            else if (world.IsFaulty)
                world.At(10 * Millisecond, () => Create(host, state, created));
        }
    }
}
