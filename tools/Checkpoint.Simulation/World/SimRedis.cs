using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>Redis clients on every host. They send pipelines on a few keys or wait for elements, and some close their connections before the replies.</summary>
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

    /// <summary>Blocking commands that got an element after they had waited.</summary>
    public int Woken { get; private set; }

    public static void OnOutput(MachineOutput output)
    {
        if (output is MachineOutput.Reply { Caller: SimRedisDatabase database } reply)
            database.OnReply(reply.Message);
        else if (output is MachineOutput.Push(SimRedisDatabase tracker, var message))
            tracker.OnTracked(message);
    }

    public void OnStarted(SimHost host)
    {
        for (var count = 0; count < world.Profile.RedisClients; count++)
        {
            SendLater(host);
            WaitLater(host);
        }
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

    internal void AskTurn(SimRedisDatabase asker, QueueEffect.AskTurn ask)
    {
        foreach (var other in _databases.Values.Where(database => database != asker && database.Incarnation == asker.Incarnation))
            other.OnTurnAsked(ask);
    }

    private SimRedisCommand? Unanswered() => _databases.Values.Select(database => database.Unanswered).FirstOrDefault(command => command is not null);

    private void SendLater(SimHost host) => world.At(world.Random.Between(1, 150) * Millisecond, () => world.Do(host, () => Send(host)));

    private void WaitLater(SimHost host) => world.At(world.Random.Between(1, 100) * Millisecond, () => world.Do(host, () => Wait(host)));

    /// <returns>Null while there is no checkpoint for Redis clients.</returns>
    private SimRedisDatabase? DatabaseAt(SimHost host)
    {
        if (world.Checker.Checkpoints.Find(one => one is { IsCreated: true, WasDeletionAsked: false, Flags: CreationFlags.WriteAllReplicas }) is not { } live)
            return null;
        _checkers.TryAdd(live.Incarnation, new(world));
        if (!_databases.ContainsKey((host, live.Incarnation)))
            _databases.Add((host, live.Incarnation), new(world, host, live.Incarnation, _checkers[live.Incarnation]));
        return _databases[(host, live.Incarnation)];
    }

    private void Send(SimHost host)
    {
        if (!world.IsFaulty)
            return;
        if (DatabaseAt(host) is { } database)
            Send(host, database, NewPipeline(host));
        else
            SendLater(host);
    }

    private void Wait(SimHost host)
    {
        if (!world.IsFaulty)
            return;
        if (DatabaseAt(host) is { } database)
            Wait(host, database);
        else
            WaitLater(host);
    }

    private void Wait(SimHost host, SimRedisDatabase database)
    {
        var keys = world.Random.Chance(0.3) ? SimRedisLists.Keys : [SimRedisLists.Keys[world.Random.Below(2)]];
        var command = new SimRedisCommand(host, ["blpop", .. keys, world.Random.Chance(0.5) ? "0" : "0.1"], world.Time, previous: null);
        var isClosed = false;
        var source = new CommandSource(host.Clock, new(new(long.MaxValue)), () => isClosed);
        var work = database.Add(command, source, host.ClockAt(world.Time), OnAnswered);
        world.At(world.Random.Between(0, world.Random.Chance(0.3) ? 100 : 2000) * Millisecond, () =>
        {
            isClosed = true;
            if (command.Reply is null)
                database.Cancel(work);
        });

        void OnAnswered(Work done)
        {
            Answered++;
            Woken += done is { HasWaited: true, Reply: Reply.List } ? 1 : 0;
            WaitLater(host);
        }
    }

    private void Send(SimHost host, SimRedisDatabase database, List<SimRedisCommand> pipeline)
    {
        var isImpatient = world.Random.Chance(0.15);
        var isClosed = false;
        var source = new CommandSource(host.Clock, new(new(long.MaxValue)), () => isClosed);

        // The commands of an impatient client have waited in the socket for so long that its close means that it has given up.
        var arrivedAt = host.ClockAt(world.Time) - (isImpatient ? AisTime.FromTimeSpan(CommandSource.AbandonedAfter) + Millisecond : 0);
        foreach (var command in pipeline)
            database.Add(command, source, arrivedAt, _ => OnAnswered(command));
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
            var command = new SimRedisCommand(host, NewWords(mayPush: length < Batch.CountMax), world.Time, previous);
            previous?.Next = command;
            pipeline.Add(command);
        }

        return pipeline;
    }

    /// <param name="mayPush">Long pipelines would fill the lists, so that nobody had to wait.</param>
    private string[] NewWords(bool mayPush)
    {
        var number = world.Random.Below(Counters + Registers);
        if (world.Random.Chance(0.4))
            return ["get", $"k{number}"];
        _lastValue++;
        if (mayPush && world.Random.Chance(0.3))
            return ["rpush", SimRedisLists.Keys[number % 2], $"{_lastValue}"];
        return number < Counters ? ["incr", $"k{number}"] : ["set", $"k{number}", $"{_lastValue}"];
    }
}
