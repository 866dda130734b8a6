using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>Redis clients on every host. They send pipelines on a few keys, and some close their connections without waiting for the replies.</summary>
public sealed class SimRedis(SimWorld world)
{
    private const int Counters = 2;
    private const int Registers = 6;

    private readonly Dictionary<IncarnationId, SimRedisChecker> _checkers = [];
    private readonly Dictionary<(SimHost Host, IncarnationId Incarnation), SimRedisDatabase> _databases = [];
    private long _lastValue;

    /// <summary>Commands that got a reply, whatever it was.</summary>
    public int Answered { get; private set; }

    /// <summary>Writes that were acknowledged.</summary>
    public int Written { get; private set; }

    /// <summary>Commands that were dropped because their clients had given up.</summary>
    public int Dropped { get; private set; }

    public static void OnOutput(MachineOutput output)
    {
        if (output is MachineOutput.Reply { Caller: SimRedisDatabase database } reply)
            database.OnReply(reply.Message);
    }

    public void OnStarted(SimHost host)
    {
        for (var count = 0; count < world.Profile.RedisClients; count++)
            SendLater(host);
    }

    /// <inheritdoc cref="SimRedisChecker.OnApplied"/>
    public void OnApplied(IncarnationId incarnation, LogEntry entry)
    {
        if (entry.Body is LogBody.Content update)
            _checkers.GetValueOrDefault(incarnation)?.OnApplied(update);
    }

    /// <summary>L1: every command is answered.</summary>
    public void AwaitReplies()
    {
        world.RunUntil(() => Unanswered() is null, 8 * Second);
        if (Unanswered() is { } command)
            world.Checker.Fail("L1", $"{command} is never answered");
    }

    private SimRedisCommand? Unanswered() => _databases.Values.Select(database => database.Unanswered).FirstOrDefault(command => command is not null);

    private void SendLater(SimHost host) => world.At(world.Random.Between(1, 150) * Millisecond, () => world.Do(host, () => Send(host)));

    private void Send(SimHost host)
    {
        if (!world.IsFaulty)
            return;
        if (world.Checker.Checkpoints.Find(one => one is { IsCreated: true, WasDeletionAsked: false, Flags: CreationFlags.WriteAllReplicas }) is not { } live)
        {
            SendLater(host);
            return;
        }

        _checkers.TryAdd(live.Incarnation, new(world));
        if (!_databases.ContainsKey((host, live.Incarnation)))
            _databases.Add((host, live.Incarnation), new(world, host, live.Incarnation, _checkers[live.Incarnation]));
        Send(host, _databases[(host, live.Incarnation)], NewPipeline(host));
    }

    private void Send(SimHost host, SimRedisDatabase database, List<SimRedisCommand> pipeline)
    {
        var isImpatient = world.Random.Chance(0.15);
        var isClosed = false;
        var source = new CommandSource(host.Clock, new(new(long.MaxValue)), () => isClosed);

        // The commands of an impatient client have waited in the socket for so long that its close means that it has given up.
        var arrivedAt = host.ClockAt(world.Time) - (isImpatient ? AisTime.FromTimeSpan(CommandSource.AbandonedAfter) + Millisecond : 0);
        foreach (var command in pipeline)
            database.Add(command, source, arrivedAt, () => OnAnswered(command));
        if (isImpatient)
            world.At(world.Random.Between(0, 20) * Millisecond, GiveUp);

        void OnAnswered(SimRedisCommand command)
        {
            Answered++;
            Written += command is { IsWrite: true, Reply: not Reply.Error } ? 1 : 0;
            Dropped += source.IsAbandoned && command.IsRefused ? 1 : 0;
            if (command.Next is null && !isImpatient)
                SendLater(host);
        }

        void GiveUp()
        {
            isClosed = true;
            pipeline.ForEach(command => command.GivenUpAt = world.Time + 1);
            world.At(1, () => world.Do(host, () => Send(host)));
        }
    }

    private List<SimRedisCommand> NewPipeline(SimHost host)
    {
        var length = world.Random.Chance(0.02) ? Batch.CountMax + 10 : 1 + world.Random.Below(3);
        List<SimRedisCommand> pipeline = [];
        while (pipeline.Count < length)
        {
            var previous = pipeline.LastOrDefault();
            var command = new SimRedisCommand(host, NewWords(), world.Time, previous);
            previous?.Next = command;
            pipeline.Add(command);
        }

        return pipeline;
    }

    private string[] NewWords()
    {
        var number = world.Random.Below(Counters + Registers);
        if (world.Random.Chance(0.4))
            return ["get", $"k{number}"];
        _lastValue++;
        return number < Counters ? ["incr", $"k{number}"] : ["set", $"k{number}", $"{_lastValue}"];
    }
}
