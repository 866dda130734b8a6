using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>Drives the product's <see cref="CommitQueue"/> for one checkpoint at one host, in the place of its event loop and its session.</summary>
internal sealed class SimRedisDatabase(SimWorld world, SimHost host, IncarnationId incarnation, SimRedisChecker checker) : IQueueHost, IKeyReader
{
    private readonly SessionId _session = new(world.Random.Guid());
    private readonly Dictionary<Work, SimRedisCommand> _commands = [];
    private readonly Dictionary<ulong, Func<ReplicaAgentProtocol.IReply, QueueInput>> _asked = [];
    private ulong _number;
    private bool _isOpen;
    private bool _isTracking;
    private long _proceedAt = long.MaxValue;

    /// <summary>What has yet to reach the queue.</summary>
    private int _delayed;

    public bool HasLease => host.Gate.HasLease;

    public bool IsCutOff => host.IsLeftOut;

    public IKeyReader? Reader => _isOpen ? this : null;

    /// <summary>Now and then the database is at its limit.</summary>
    public long Room => world.Random.Chance(0.03) ? 0 : long.MaxValue;

    public IncarnationId Incarnation => incarnation;

    public long MaxBytes => 1 << 20;

    public long CollectionMaxBytes => ValueMaxBytes;

    public long ValueMaxBytes => (long)SimCheckpoint.Attributes.MaxSectionSize;

    /// <summary>Null if all are answered, or the host has ended.</summary>
    public SimRedisCommand? Unanswered => host is { IsAlive: true, IsLeftOut: false } ? _commands.Values.FirstOrDefault() : null;

    /// <summary>Commands whose wait for room for their reply has ended.</summary>
    public int Resumed { get; private set; }

    private VerifiedQueue Queue => field ??= new(this, TimeSpan.FromSeconds(3));

    private long Deadline => host.ClockAt(world.Time) + (world.Random.Between(300, 2500) * Millisecond);

    public long FootprintOf(int keyLength, long size) => SectionTable.FootprintOf(keyLength, size);

    public FoundSection? TryLookup(SectionId id, long bytes, out long state) => host.Gate.TryLookup(incarnation, id, bytes, out state);

    public FoundSection? TryPeek(SectionId id, long offset, int bytes) => host.Gate.TryPeek(incarnation, id, offset, bytes);

    /// <summary>Now and then the host is too busy to answer.</summary>
    public bool? TryIsBookkeeping(SectionId id, long first, long last) =>
        world.Random.Chance(0.1) ? null : host.Gate.TryIsBookkeeping(incarnation, id, first, last);

    public (long Deleted, long Applied)? TryLastDeletionOf(SectionId id) =>
        world.Random.Chance(0.1) ? null : host.Gate.TryLastDeletionOf(incarnation, id);

    public ISectionSnapshot? TrySnapshot(IReadOnlyCollection<SectionId>? ids) => host.Gate.TrySnapshot(incarnation, ids);

    /// <param name="arrivedAt">By the host's clock.</param>
    public Work Add(SimRedisCommand command, CommandSource source, long arrivedAt, Action<Work> answered)
    {
        checker.OnSent(command);
        var work = new Work(Run, source, arrivedAt, Finished)
        {
            Blocking = command.Blocking,
            IsRead = !command.IsWrite,
            IsQueued = command is not { IsWrite: false, Blocking: null, Previous: null, Next: null },
            NeedsPool = world.Random.Chance(0.03),
        };
        _commands.Add(work, command);
        var reply = work.IsQueued || !_isOpen ? null : work.TryRead(this, world.Wall);
        if (reply is not null)
            return work;
        Queue.Add(work);
        ProceedWhenDue();
        return work;

        Reply Run(Keyspace keys)
        {
            if (command.Blocking is not null && source.IsClosed)
                world.Checker.Fail("X11", $"{command} runs for a closed connection");
            return command.Run(keys);
        }

        void Finished(Work done)
        {
            _commands.Remove(done);
            CheckEndOfWait(command, done, arrivedAt);
            checker.OnReply(command, done.Reply!, done.LastRun is null ? null : command.LastRun);
            answered(done);
        }
    }

    public void Cancel(Work work) => Later(() =>
    {
        work.Source.Abandon();
        Step(new QueueInput.Closed(work));
    });

    public void OnTurnAsked(QueueEffect.AskTurn ask) => Later(() => Step(new QueueInput.TurnAsked(ask.Key, ask.Losses)));

    /// <summary>Now and then the session has no room for an update, and tells of a gap instead.</summary>
    public void OnTracked(object message)
    {
        if (message is not ReplicaAgentProtocol.Update update)
            TrackLater();
        else if (Queue.HasWaiters)
            Later(() => Step(world.Random.Chance(0.05) ? new QueueInput.Gap() : new QueueInput.Changed(update.Changes)));
    }

    public void OnReply(ReplicaAgentProtocol.IReply reply)
    {
        var inputOf = _asked[reply.Number];
        _asked.Remove(reply.Number);
        _isOpen &= reply.Status != AisStatus.NotExist;
        Later(() => Step(inputOf(reply)));
    }

    /// <summary>As <see cref="DatabaseHandle"/> passes it on.</summary>
    private static SessionProtocol.Answer AnswerOf(ReplicaAgentProtocol.IReply reply) =>
        new(0, reply.Status == AisStatus.NotExist ? AisStatus.TryAgain : reply.Status, reply.Reason);

    private void Later(Action action) => After(world.Random.Between(0, world.Random.Chance(0.05) ? 30 * Millisecond : Millisecond), action);

    private void After(long delay, Action action)
    {
        _delayed++;
        world.At(delay, () => world.Do(host, () =>
        {
            _delayed--;
            action();
        }));
    }

    private void Step(QueueInput input)
    {
        var effects = Queue.Step(input, QueueTime.Of(host.Clock));
        effects.ForEach(CarryOut);
        if (Queue.HasWaiters && !_isTracking)
            Track();
        ProceedWhenDue();
        CheckSleepers();
    }

    private void Track()
    {
        _isTracking = true;
        _number++;
        _asked.Add(_number, reply =>
        {
            if (reply.Status != AisStatus.Ok)
                TrackLater();
            return new QueueInput.Gap();
        });
        world.Step(host, new MachineInput.Local(new ReplicaAgentProtocol.Track(_number, incarnation) { OnlyForWaiters = true }, this));
    }

    private void TrackLater() => After(100 * Millisecond, () =>
    {
        _isTracking = false;
        Step(new QueueInput.Gap());
    });

    /// <summary>If the queue expects nothing and has nothing to do soon, only a new update can wake a waiter.</summary>
    private void CheckSleepers()
    {
        if (_delayed > 0 || _asked.Count > 0 || Queue.DueAt < host.ClockAt(world.Time) + (20 * Millisecond))
            return;
        foreach (var (work, command) in _commands)
            if (work.Blocking?.Keys.Any(key => HasElementFor(work, key)) == true)
                world.Checker.Fail("X10", $"{command} sleeps, although this host has an element for it");
    }

    private bool HasElementFor(Work waiter, byte[] key)
    {
        if (TryLookup(new(key), ValueMaxBytes, out _) is not { Facts.Sequence: not SectionCondition.Absent } found)
            return false;
        if (CollectionValue.Open(found.Facts.Tag.Type, found.Data) is not StreamEntries stream)
            return true;
        var position = waiter.Blocking!.Group is null ? waiter.FirstLook!.StreamPositions[0] : stream.Groups.All.Single().Position.LastId;
        return stream.LastId.Value > position.Value;
    }

    private void CheckEndOfWait(SimRedisCommand command, Work work, long arrivedAt)
    {
        var isEarly = work.Reply is Reply.Null && host.ClockAt(world.Time) - arrivedAt < work.Blocking?.Timeout;
        if (isEarly || work is { HasWaited: true, Reply: Reply.Error { Kind: ErrorKind.TryAgain } })
            world.Checker.Fail("X12", $"{command} ends its wait with {work.Reply}");
    }

    private void ProceedWhenDue()
    {
        var now = host.ClockAt(world.Time);
        var dueAt = Math.Max(now, Queue.DueAt);
        if (dueAt >= _proceedAt)
            return;
        _proceedAt = dueAt;
        world.At(dueAt > now ? dueAt - now + CommitQueue.Pause : 0, () => world.Do(host, () =>
        {
            if (_proceedAt != dueAt)
                return;
            _proceedAt = long.MaxValue;
            Step(QueueInput.Proceed.Instance);
        }));
    }

    private void CarryOut(QueueEffect effect)
    {
        switch (effect)
        {
            case QueueEffect.Finish finish:
                finish.Works.ForEach(work => work.Finish());
                break;
            case QueueEffect.Open open:
                Later(() => Open(open.Batch));
                break;
            case QueueEffect.Run run:
                Later(() =>
                {
                    run.Batch.Run(world.Wall, isOnLoop: false);
                    Later(() => Step(new QueueInput.Ran(run.Batch)));
                });
                break;
            case QueueEffect.LookUp lookUp:
                LookUp(lookUp.Batch);
                break;
            case QueueEffect.MakeRoom room:
                var isFull = world.Random.Chance(0.5);
                Later(() => Step(isFull ? new QueueInput.Failed(room.Batch, HostException.OutOfMemory("full")) : new QueueInput.RoomMade(room.Batch)));
                break;
            case QueueEffect.Commit commit:
                Commit(commit.Batch, commit.Transaction);
                break;
            case QueueEffect.Wait { For: NoRoomException } wait:
                After(world.Random.Between(0, 50) * Millisecond, () => Resume(wait.Batch));
                break;
            case QueueEffect.AskTurn ask:
                world.Redis.AskTurn(this, ask);
                break;
            case QueueEffect.Count:
                break;
            default:
                world.Checker.Fail("X6", $"no command here may cause {effect}");
                break;
        }
    }

    private void Open(Batch batch)
    {
        _isOpen = host.Machine.Replicas.Peek(incarnation) is not null;
        Step(new QueueInput.Opened(batch, _isOpen ? null : new("ERR the checkpoint is gone")));
    }

    /// <summary>The client reads its earlier replies, but sometimes too late for this command.</summary>
    private void Resume(Batch batch)
    {
        var work = batch.Works.Single();
        work.Source.Buffers.AddUnsent(-work.Source.Buffers.UnsentBytes);
        if (!work.HasWaited && world.Random.Chance(0.2))
            work.Refuse(Reply.Error.TryAgain("the buffers are full"));
        Resumed++;
        Step(new QueueInput.Resumed(batch));
    }

    private void LookUp(Batch batch)
    {
        var elements = batch.Lookup!;
        var askedAt = world.Wall;
        _number++;
        _asked.Add(_number, reply => reply is ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.Read read }
            ? new QueueInput.LookedUp(batch, new(elements, FoundSection.AllOf(read.Data)), askedAt)
            : new QueueInput.Failed(batch, HostException.Of(AnswerOf(reply), isChange: false)));
        world.Step(host, new MachineInput.Local(new ReplicaAgentProtocol.Query(_number, incarnation, new QueryBody.Lookup(elements), Deadline), this));
    }

    private void Commit(Batch batch, ContentOp.Transaction transaction)
    {
        _number++;
        _asked.Add(_number, reply =>
        {
            if (reply.Status == AisStatus.Ok)
                checker.OnAcknowledged(_session, reply.Number);
            return new QueueInput.Answered(batch, AnswerOf(reply));
        });
        var runs = batch.Works.Where(work => work.LastRun is not null).Select(work => _commands[work].LastRun!);
        checker.OnCommit(_session, _number, [.. runs]);
        var change = new ReplicaAgentProtocol.Change(_number, incarnation, _session, 0, transaction, Deadline) { WantsPrimary = true };
        world.Step(host, new MachineInput.Local(change, this));
    }
}
