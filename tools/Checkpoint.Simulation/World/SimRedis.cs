using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>Redis clients on every host. They send pipelines on a few keys or wait for elements, and some close their connections before the replies.</summary>
public sealed class SimRedis(SimWorld world)
{
    private const int BufferBytes = 1 << 20;

    private readonly Dictionary<IncarnationId, SimRedisChecker> _checkers = [];
    private readonly Dictionary<(SimHost Host, IncarnationId Incarnation), SimRedisDatabase> _databases = [];

    /// <summary>Commands that got a reply, whatever it was.</summary>
    public int Answered { get; private set; }

    /// <summary>Writes that were acknowledged.</summary>
    public int Written { get; private set; }

    /// <summary>Commands that were dropped because their clients had given up.</summary>
    public int Dropped { get; private set; }

    /// <summary>The name of each command that got a result.</summary>
    public List<string> Succeeded { get; } = [];

    /// <summary>The name of each blocking command that got an element after it had waited.</summary>
    public List<string> Woken { get; } = [];

    /// <summary>Transactions that were aborted because of a watched key.</summary>
    public int Aborted { get; private set; }

    /// <summary>Transactions that succeeded although bookkeeping had changed their watched key.</summary>
    public int PassedBookkeeping { get; private set; }

    /// <inheritdoc cref="SimRedisChecker.Expired"/>
    public int Expired => _checkers.Values.Sum(checker => checker.Expired);

    /// <inheritdoc cref="SimRedisDatabase.Resumed"/>
    public int Resumed => _databases.Values.Sum(database => database.Resumed);

    private SimRedisWorkload Workload => field ??= new(world);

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
            _checkers.GetValueOrDefault(incarnation)?.OnApplied(entry.Sequence, update);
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
        if (DatabaseAt(host) is not { } database)
            SendLater(host);
        else if (world.Random.Chance(0.15))
            Watch(host, database);
        else
            Send(host, database, NewPipeline(host));
    }

    /// <summary>The transaction follows a little later, so that other clients can change the key in between.</summary>
    private void Watch(SimHost host, SimRedisDatabase database)
    {
        var key = Workload.NextWatched();
        var read = new SimRedisCommand(world, host, [$"pexpiretime {key}"], previous: null) { KeyToWatch = key };
        database.Add(read, new(host.Clock, NewBuffers(), () => false), host.ClockAt(world.Time), done =>
        {
            if (done.LastRun is null)
            {
                SendLater(host);
                return;
            }

            var watch = _checkers[database.Incarnation].WatchOf(key, read.LastRun!.Position!.Value);
            world.At(world.Random.Between(0, 100) * Millisecond, () => world.Do(host, () => Execute(watch)));
        });

        void Execute(SimRedisWatch watch)
        {
            if (world.IsFaulty)
                Send(host, database, [new(world, host, Workload.NextTransaction(mayPush: true), previous: null) { Watch = watch }]);
        }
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
        var command = new SimRedisCommand(world, host, [Workload.NextWait()], previous: null);
        var isClosed = false;
        var source = new CommandSource(host.Clock, NewBuffers(), () => isClosed);
        var work = database.Add(command, source, host.ClockAt(world.Time), OnAnswered);
        world.At(world.Random.Between(0, world.Random.Chance(0.3) ? 100 : 2000) * Millisecond, () =>
        {
            isClosed = true;
            if (command.Reply is null)
                database.Cancel(work);
        });

        void OnAnswered(Work done)
        {
            Count(command, done);
            WaitLater(host);
        }
    }

    private void Send(SimHost host, SimRedisDatabase database, List<SimRedisCommand> pipeline)
    {
        var isImpatient = world.Random.Chance(0.15);
        var isClosed = false;
        var source = new CommandSource(host.Clock, NewBuffers(), () => isClosed);

        // The commands of an impatient client have waited in the socket for so long that its close means that it has given up.
        var arrivedAt = host.ClockAt(world.Time) - (isImpatient ? AisTime.FromTimeSpan(CommandSource.AbandonedAfter) + Millisecond : 0);
        foreach (var command in pipeline)
            database.Add(command, source, arrivedAt, done => OnAnswered(command, done));
        if (isImpatient)
            world.At(world.Random.Between(0, 20) * Millisecond, GiveUp);

        void OnAnswered(SimRedisCommand command, Work done)
        {
            Count(command, done);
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
            var command = new SimRedisCommand(world, host, Workload.NextLines(mayPush: length < Batch.CountMax), previous);
            previous?.Next = command;
            pipeline.Add(command);
        }

        return pipeline;
    }

    /// <summary>Some clients have left so many replies unread that their next large one has to wait for room.</summary>
    private BufferShare NewBuffers()
    {
        var buffers = new BufferShare(new(BufferBytes));
        if (world.Random.Chance(0.2))
            buffers.AddUnsent(2 * BufferBytes);
        return buffers;
    }

    private void Count(SimRedisCommand command, Work done)
    {
        Answered++;
        if (done.LastRun is null)
            return;
        if (command.Watch is not null && done.Reply is Reply.Null)
            Aborted++;
        else if (command.Watch is { Value: not null } && command.LastRun!.Position != command.Watch.Position)
            PassedBookkeeping++;
        Written += command.IsWrite ? 1 : 0;
        Succeeded.Add(command.Name);
        if (command.Name == "xreadgroup" && command.LastRun!.Text.Split(' ') is [_, var id, _, ..])
            Workload.LastDelivered = id.TrimStart('[');
        if (done.HasWaited)
            Woken.Add(command.Name);
    }
}
