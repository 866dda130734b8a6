using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Simulation.Leaders;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>One schedule from its seed: clients at work while faults happen, then peace, in which everything has to come right again.</summary>
public sealed class SimSchedule : ISchedule
{
    private static readonly ContentStep[] ThrowingSteps =
    [
        ContentStep.Apply, ContentStep.Apply, ContentStep.TakeIn, ContentStep.Check, ContentStep.Read, ContentStep.Snapshot, ContentStep.Fill,
    ];

    private readonly List<SimClient> _clients = [];
    private int _rowsBefore;

    public SimSchedule(ulong seed, SimProfile? profile = null)
    {
        World = new SimWorld(seed, profile ?? SimProfile.Of(ScheduleKind.Faulty, seed))
        {
            Told = (host, output) =>
            {
                if (output is MachineOutput.Reply { Caller: SimClient client } && client.Host == host)
                    client.OnOutput(output);
                World!.Owners.OnOutput(host, output);
                World.Counters.OnOutput(host, output);
                SimTransactions.OnOutput(output);
                SimRedis.OnOutput(output);
                SimLeaders.OnOutput(output);
                World.Names.OnOutput(host, output);
            },
        };
        Leaders = World.Profile.Leaders > 0 ? new(World) : null;
        World.Started = host =>
        {
            World.Checker.OnStarted(host);
            Leaders?.OnStarted(host);
            var hasOtherClients = World.Profile is not { Programs: 0, RemoteClients: 0, Leaders: 0 };
            var client = new SimClient(World, host) { IsActive = World.IsFaulty && !hasOtherClients };
            _clients.Add(client);
            World.At(World.Random.Between(50, 400) * Millisecond, client.Run);
            World.Owners.OnStarted(host);
            World.Counters.OnStarted(host);
            World.Transactions.OnStarted(host);
            World.Redis.OnStarted(host);
            World.Names.OnStarted(host);
            World.Remotes.OnStarted(host);
        };
    }

    public SimWorld World { get; }

    /// <summary>What hosts and entities have answered to programs.</summary>
    public int Calls => World.Checker.Answers - World.Checker.ReadsShown - World.Checker.ReadsAtGate + World.Names.Judge.Answers + World.Remotes.Writes
        + World.Redis.Answered + (Leaders?.Judge.Acknowledged ?? 0);

    /// <summary>Faults that happened.</summary>
    public int Faults { get; private set; }

    /// <summary>Views that were decided since the first fault could happen.</summary>
    public int ViewChanges => World.Journal.Rows.Count - _rowsBefore;

    internal SimLeaders? Leaders { get; }

    public void Run()
    {
        try
        {
            RunAll();
        }
        finally
        {
            foreach (var host in World.Hosts)
                host.Shown?.Memory.Dispose();
        }
    }

    private void RunAll()
    {
        World.RunUntil(600 * Millisecond);
        _rowsBefore = World.Journal.Rows.Count;
        Leaders?.Begin();
        NextFault();
        World.RunUntil(World.Time + World.Profile.FaultTime);
        World.Heal();
        foreach (var client in _clients)
            client.IsActive = false;

        World.RunUntil(World.Time + Second); // What was on its way is late by 600 ms at most, and whoever was not heard meanwhile is left out 275 ms later.
        World.Redis.AwaitReplies();
        Settle("after the last fault");
        Rest();
        foreach (var client in _clients)
            if (client.Open is { Count: > 0 } open)
                World.Checker.Fail("reply", $"{client.Host.Id} never answered {string.Join(", ", open)}");
        Work();
        Settle("after the last work");
        Rest();
        World.Owners.CheckAtRest(Serving());
        World.Names.CheckAtRest(Serving());
        World.Remotes.CheckAtRest(Serving());
        World.Checker.CheckAtRest(Serving());
        World.Sickness.CheckAtRest();
        World.Remotes.Members?.CheckAtRest();
    }

    private void NextFault() => World.At(World.Random.Between(World.Profile.FaultInterval / 4, World.Profile.FaultInterval * 2), () =>
    {
        if (!World.IsFaulty)
            return;
        Fault();
        NextFault();
    });

    private void Fault()
    {
        var (random, profile) = (World.Random, World.Profile);
        double[] weights = [profile.Crashes, profile.Cuts, profile.OneWayCuts, profile.Pauses, profile.JournalOutages, profile.Drains, profile.Throws];
        var (at, choice) = (random.Below(1000) / 1000.0 * weights.Sum(), 0);
        while (choice < weights.Length - 1 && at >= weights[choice])
            at -= weights[choice++];
        if (weights.Sum() == 0)
            return;
        var alive = World.Alive.ToArray();
        if (alive.Length == 0)
            return;
        Faults++;
        var host = random.Pick(alive);
        var duration = random.Between(30, 1500) * Millisecond;
        switch (choice)
        {
            case 0:
                World.Crash(host);
                break;
            case 1:
                foreach (var other in Enumerable.Range(0, profile.Hosts).Where(slot => slot != host.Slot))
                {
                    World.Cut(host.Slot, other, duration);
                    World.Cut(other, host.Slot, duration);
                }

                break;
            case 2:
                World.Cut(host.Slot, random.Below(profile.Hosts), duration);
                break;
            case 3:
                World.Pause(host, duration);
                break;
            case 4:
                World.Journal.IsAway = true;
                World.At(duration, () => World.Journal.IsAway = false);
                break;
            case 5:
                Drain(host);
                break;
            default:
                host.Throws = random.Pick(ThrowingSteps);
                World.At(duration, () => host.Throws = null);
                break;
        }
    }

    private void Drain(SimHost host)
    {
        host.IsDraining = true;
        World.Step(host, new MachineInput.Local(new ReplicaAgentProtocol.DrainHost(ulong.MaxValue, host.ClockAt(World.Time) + Second), new object()));
        World.At(World.Random.Between(100, 1200) * Millisecond, () =>
        {
            if (!host.Runs || !World.IsFaulty)
                return;
            World.Names.OnLeave(host);
            World.Step(host, MachineInput.Retire.Instance);
            host.IsRetired = true;
            World.At(300 * Millisecond, () => World.Crash(host));
        });
    }

    /// <summary>L1: with everybody up and connected one view has all, serves, and everything is full everywhere, within a bounded time.</summary>
    private void Settle(string when)
    {
        FormattableString why = $"";
        if (!World.RunUntil(() => IsSettled(out why), 25 * Second))
            World.Checker.Fail("L1", $"{when}: {why}");
    }

    /// <summary>
    /// Until all that was asked for is answered, and neither a host nor the journal has anything under way: a view that was proposed before the peace may still
    /// leave a host out. What comes after that is silence. At the latest when every deadline has passed.
    /// </summary>
    private void Rest() => World.RunUntil(
        () => IsSettled(out _) && World.Names.Journal.Underway == 0 && _clients.TrueForAll(client => client.Open.Count == 0)
            && World.Hosts.TrueForAll(host => !host.IsAlive || host.Machine.NextTickAt != long.MinValue),
        3 * Second);

    private SimHost[] Serving() => [.. World.Alive.OrderBy(host => host.Slot)];

    /// <param name="why">Not a string: hardly any is read.</param>
    private bool IsSettled(out FormattableString why)
    {
        var hosts = Serving();
        why = $"";
        if (hosts.Length != World.Profile.Hosts)
        {
            why = $"{hosts.Length} of {World.Profile.Hosts} hosts run";
            return false;
        }

        foreach (var host in hosts)
        {
            var (view, isServing) = host.Machine.Serves;
            var newest = World.Journal.Newest;
            if (!isServing || newest?.Hosts.Length != hosts.Length || view != newest.Number)
            {
                why = $"{host.Id} is in view {view}, newest {newest}, serving {isServing}";
                return false;
            }

            foreach (var replica in host.Machine.Replicas.All)
                if (!replica.IsFull || replica.Mark != replica.Log.End)
                {
                    why = $"{host.Id}: {replica.State.Name} is {replica.Stage}, mark {replica.Mark} of {replica.Log.End}, ordered by {replica.OrdererHost}";
                    return false;
                }
        }

        return true;
    }

    /// <summary>L1: after the last fault, every host can write and read everything that is there.</summary>
    private void Work()
    {
        List<SimOperation> work = [];
        foreach (var client in _clients.Where(client => client.Host.IsAlive))
        {
            foreach (var checkpoint in World.Checker.Checkpoints)
            {
                var replica = client.Host.Machine.Replicas.Peek(checkpoint.Incarnation);
                if (replica is null || replica.LacksActive || checkpoint.States[^1].Contains(null))
                    continue;
                work.Add(client.Write(checkpoint, isVector: true));
                work.Add(client.Read(checkpoint));
            }
        }

        World.RunUntil(() => work.TrueForAll(operation => operation.Status is not null), 3 * Second);
        foreach (var operation in work)
            if (operation.Status != (World.Checker.IsHeld(operation.Checkpoint) ? AisStatus.Ok : AisStatus.Library))
                World.Checker.Fail("L1", $"{operation} after the last fault: {operation.Reason}");
    }
}
