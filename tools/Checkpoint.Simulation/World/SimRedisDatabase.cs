using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>Drives the product's <see cref="CommitQueue"/> for one checkpoint at one host, in the place of its event loop and its session.</summary>
internal sealed class SimRedisDatabase(SimWorld world, SimHost host, IncarnationId incarnation, SimRedisChecker checker) : IQueueHost, IKeyReader
{
    private static readonly Caller User = new("user", MayWrite: true, Scripts: null!, new(MayPublish: false, IsSelected: true, (_, _) => 0));

    private readonly SessionId _session = new(world.Random.Guid());
    private readonly Dictionary<Work, SimRedisCommand> _commands = [];
    private readonly Dictionary<ulong, Func<ReplicaAgentProtocol.IReply, QueueInput>> _asked = [];
    private ulong _number;
    private bool _isOpen;
    private bool _isProceeding;

    public bool HasLease => host.Gate.HasLease;

    public bool IsCutOff => host.IsLeftOut;

    public IKeyReader? Reader => _isOpen ? this : null;

    /// <summary>Now and then the database is at its limit.</summary>
    public long Room => world.Random.Chance(0.03) ? 0 : long.MaxValue;

    public IncarnationId Incarnation => incarnation;

    public int Protocol => host.Gate.Protocol;

    public long MaxBytes => 1 << 20;

    public long ValueMaxBytes => (long)SimCheckpoint.Attributes.MaxSectionSize;

    /// <summary>Null if all are answered, or the host has ended.</summary>
    public SimRedisCommand? Unanswered => host is { IsAlive: true, IsLeftOut: false } ? _commands.Values.FirstOrDefault() : null;

    private CommitQueue Queue => field ??= new(this, TimeSpan.FromSeconds(3));

    private long Deadline => host.ClockAt(world.Time) + (world.Random.Between(300, 2500) * Millisecond);

    public long FootprintOf(int keyLength, long size) => SectionTable.FootprintOf(keyLength, size);

    public FoundSection? TryLookup(SectionId id, long bytes, out long state) => host.Gate.TryLookup(incarnation, id, bytes, out state);

    public FoundSection? TryPeek(SectionId id, long offset, int bytes) => host.Gate.TryPeek(incarnation, id, offset, bytes);

    /// <param name="arrivedAt">By the host's clock.</param>
    public void Add(SimRedisCommand command, CommandSource source, long arrivedAt, Action answered)
    {
        var arguments = command.Arguments;
        var work = new Work(keys => KeyCommand.All[command.Name].Run(new(keys, arguments, User)), source, arrivedAt, Finished)
        {
            IsQueued = command is not { IsWrite: false, Previous: null, Next: null },
            NeedsPool = world.Random.Chance(0.03),
        };
        _commands.Add(work, command);
        var reply = work.IsQueued || !_isOpen ? null : work.TryRead(this, world.Wall);
        if (reply is not null)
            return;
        Queue.Add(work);
        ProceedWhenDue();

        void Finished(Work done)
        {
            _commands.Remove(done);
            checker.OnReply(command, done.Reply!);
            answered();
        }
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

    private void Later(Action action) => world.At(world.Random.Between(0, world.Random.Chance(0.05) ? 30 * Millisecond : Millisecond), () => world.Do(host, action));

    private void Step(QueueInput input)
    {
        List<QueueEffect> effects = [];
        Queue.Step(input, QueueTime.Of(host.Clock), effects);
        effects.ForEach(CarryOut);
        ProceedWhenDue();
    }

    private void ProceedWhenDue()
    {
        if (_isProceeding || Queue.DueAt == long.MaxValue)
            return;
        _isProceeding = true;
        world.At(Queue.DueAt > host.ClockAt(world.Time) ? 2 * CommitQueue.Pause : 0, () => world.Do(host, () =>
        {
            _isProceeding = false;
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
        _asked.Add(_number, reply => new QueueInput.Answered(batch, AnswerOf(reply)));
        checker.OnCommit(_session, _number, [.. batch.Works.Where(work => work.LastRun is not null).Select(work => _commands[work])]);
        var change = new ReplicaAgentProtocol.Change(_number, incarnation, _session, 0, transaction, Deadline) { WantsPrimary = true };
        world.Step(host, new MachineInput.Local(change, this));
    }
}
