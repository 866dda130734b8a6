using Checkpoint.Actors.Fencing;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>Remote clients of a synchronous and a collocated checkpoint, and the checks of what the hosts apply for them.</summary>
public sealed class SimRemotes(SimWorld world)
{
    private readonly Dictionary<SimHost, SessionFences<SimRemoteSession>> _fences = [];
    private readonly List<SimRemoteClient> _clients = [];
    private readonly long[] _sequences = new long[2];
    private readonly Dictionary<(int Checkpoint, int Client), int> _applied = [];
    private SimHost[] _witnesses = [];

    internal List<IncarnationState> Checkpoints { get; } = [];

    /// <summary>Null before protocol 6.</summary>
    internal SimMembers? Members { get; } = world.Profile.RemoteClients > 0 ? new(world) : null;

    /// <summary>Writes that were acknowledged.</summary>
    public int Writes { get; internal set; }

    /// <summary>A host that has had both checkpoints from the start is still in the view, so nothing may be lost.</summary>
    internal bool IsJudged => _witnesses.Any(host => host is { IsAlive: true, IsLeftOut: false } && world.Journal.Newest!.Contains(host.Id));

    internal SessionFences<SimRemoteSession> FencesOf(SimHost host) => _fences[host];

    public void OnStarted(SimHost host)
    {
        if (world.Profile.RemoteClients == 0)
            return;
        _fences[host] = new(host.Id)
        {
            End = session => session.Later(() => session.Lose("it was abandoned")),
            Ask = (to, key) => world.Transmit(host, to, target => _fences[target].OnAsked(host.Id, key)),
            Confirm = (to, key) => world.Transmit(host, to, target => _fences[target].OnConfirmed(host.Id, key)),
            Done = (session, key) => session.ToClient(new SessionProtocol.Heartbeat(key, IsAnswer: true)),
        };
        host.Machine.Replicas.Applied += (replica, entry) => OnApplied(replica.Id, entry);
        Members?.OnStarted(host);
        Tick(host);
        if (_fences.Count == 1)
            Prepare();
    }

    public void CheckAtRest(IReadOnlyList<SimHost> hosts)
    {
        foreach (var (index, checkpoint) in IsJudged ? Checkpoints.Index() : [])
        {
            if (hosts[0].Machine.Replicas.Peek(checkpoint.Incarnation) is not { LacksActive: false })
                world.Checker.Fail("R6", $"{checkpoint.Name} or its active replica is lost");
            foreach (var client in _clients.Where(client => client.Acknowledged[index] > _applied.GetValueOrDefault((index, client.Index))))
                world.Checker.Fail("R6", $"write {client.Acknowledged[index]} of client {client.Index} to {checkpoint.Name} is lost");
        }
    }

    private void Tick(SimHost host)
    {
        if (host.Runs)
            _fences[host].Proceed(host.Gate.ServingView, host.ClockAt(world.Time));
        if (host.IsAlive)
            world.At(10 * Millisecond, () => Tick(host));
    }

    /// <summary>Does what the entities would do, until all hosts have it.</summary>
    private void Prepare()
    {
        if (!world.IsFaulty)
            return;
        var hosts = world.Alive.Where(host => host.Machine.Serves.IsServing).ToArray();
        if (Checkpoints.Count == 0 && hosts.Length == world.Profile.Hosts)
            Checkpoints.AddRange(Create(CreationFlags.WriteAllReplicas), Create(CreationFlags.WriteActiveReplica | CreationFlags.Collocated));
        if (Checkpoints.Count > 0 && hosts.Length > 0)
        {
            var replicas = hosts.SelectMany(host => Checkpoints.Select(state => host.Machine.Replicas.Peek(state.Incarnation)));
            if (replicas.All(replica => replica is { IsFull: true, LacksActive: false } && replica.Mark == replica.Log.End))
            {
                _witnesses = hosts;
                _clients.AddRange(Enumerable.Range(0, world.Profile.RemoteClients).Select(index => new SimRemoteClient(world, index)));
                _clients.ForEach(client => client.Run());
                foreach (var client in _clients.Where(client => client.MemberRun != 0))
                    Members!.RunRelay(client.MemberRun);
                return;
            }

            Control(Checkpoints[1], new ControlBody.SetActive(HostId.Remote));
        }

        world.At(40 * Millisecond, Prepare);

        IncarnationState Create(CreationFlags flags)
        {
            var attributes = SimCheckpoint.Attributes with { Flags = flags, MaxSections = 128 };
            var state = IncarnationState.Of(new(world.Random.Guid()), $"safCkpt={flags}", attributes, world.Random.Pick(hosts).Id, world.Wall);
            Control(state, new ControlBody.Create(flags.IsCollocated() ? state with { Replicas = [HostId.Remote] } : state));
            return state;
        }

        void Control(IncarnationState state, ControlBody body) => world.Step(
            hosts[0], new MachineInput.Local(new ReplicaAgentProtocol.Control(1, state.Incarnation, body, hosts[0].ClockAt(world.Time) + Second), this));
    }

    private void OnApplied(IncarnationId incarnation, LogEntry entry)
    {
        var index = Checkpoints.FindIndex(state => state.Incarnation == incarnation);
        if (index < 0 || entry.Sequence <= _sequences[index] || entry.Body is not LogBody.Content { Op: var op } || !IsJudged)
            return;
        _sequences[index] = entry.Sequence;
        if (op is ContentOp.DeleteEphemeral && _clients.Find(client => client.LeadsUntil > world.Time) is { } leader)
            world.Checker.Fail("R5", $"the claim of client {leader.Index} is deleted within its lease");
        if (((op as ContentOp.Overwrite)?.Data ?? (op as ContentOp.CreateSection)?.Data) is not { IsEmpty: false } data)
            return;
        var (writer, number) = (BitConverter.ToInt32(data.Span), BitConverter.ToInt32(data.Span[sizeof(int)..]));
        if (number <= _applied.GetValueOrDefault((index, writer)))
            world.Checker.Fail("R3", $"write {number} of client {writer} is applied after its write {_applied[(index, writer)]}");
        _applied[(index, writer)] = number;
    }
}
