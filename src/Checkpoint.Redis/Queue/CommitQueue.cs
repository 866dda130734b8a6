using System.Collections.Immutable;
using static Checkpoint.Protocol.Invariant;

namespace Checkpoint.Redis;

/// <summary>
/// Decides when this host's commands on one database run, which of them share a commit, and what their clients are told. It has no
/// thread and never waits. Its commands reach the clock and the socket only through <see cref="CommandSource"/>, so a simulation can
/// replay it. One batch is prepared at a time, while the commits of earlier ones are in flight. A command leaves the queue only with its
/// final reply, so one that has to be repeated keeps its place. A blocking command passes through it for each look that
/// <see cref="Redis.Waiters"/> orders.
/// <code>
///   waiting --> run --changes--> commit --ok, unknown--> reply       run --no change--> reply
///     ^  ^      | ^ `--a read missed--> lookup --.  `--conflict, TRY_AGAIN, refusal--.
///     |  |      | `------------------------------'                                   |
///     |  `------' one of its keys is in a commit in flight                           |
///     `------------------------------------------------------------------------------'
/// </code>
/// </summary>
/// <param name="timeout">From the arrival of a command to its last run.</param>
internal sealed class CommitQueue(IQueueHost host, TimeSpan timeout)
{
    /// <summary>Nanoseconds until the next attempt, without a lease or after a TRY_AGAIN.</summary>
    public const long Pause = 5 * AisTime.NanosecondsPerMillisecond;

    /// <summary>While these are in flight, further commands gather.</summary>
    private const int CommitsMax = 2;

    /// <summary>Commands gain nothing from waiting if there are more than a batch can take.</summary>
    private const int FullCommitsMax = 4;

    private const int ConflictsBeforePriority = 2;

    /// <summary>Priority does not help against plain writes of other interfaces, and the queue must go on.</summary>
    private const int ConflictsMax = 100;

    /// <summary>Nanoseconds for which a collection is not rebuilt after the hosts had no memory for that.</summary>
    private const long RebuildPause = 10 * AisTime.NanosecondsPerSecond;

    /// <summary>
    /// Nanoseconds for which no batch runs beside a commit, after scripts have run in vain because their keys were being committed. On a
    /// hot key each script would otherwise run twice.
    /// </summary>
    private const long SerialTime = 100 * AisTime.NanosecondsPerMillisecond;

    /// <summary>A slow run asks for priority for this many times its duration, because its retry may find the host busier.</summary>
    private const int RetryTimeFactor = 4;

    /// <summary>A slow attempt asks for priority for this many times its duration, which includes the round trip to the primary.</summary>
    private const int AttemptTimeFactor = 2;

    /// <summary>A longer run would lose every race on a key in use, so it asks for priority with its first commit.</summary>
    private static readonly TimeSpan SlowRun = TimeSpan.FromMilliseconds(50);

    /// <summary>A dropped read leaves its call to the host behind, so the number of connections does not bound those calls.</summary>
    private const int ReadsAtHostMax = 1024;

    private readonly long _timeout = AisTime.FromTimeSpan(timeout);

    /// <summary>A connection is paused while it is in a commit, which keeps its commands in order.</summary>
    private readonly WorkQueue _waiting = new();

    /// <summary>Those that are not <see cref="Work.IsQueued"/>. Each is a batch of its own.</summary>
    private readonly Queue<Work> _reads = new();

    /// <summary>Those of them whose lookup or commit is under way.</summary>
    private readonly HashSet<Batch> _readsAtHost = [];

    /// <summary>The oldest first. None has read or changed a key that an earlier one changes.</summary>
    private readonly List<Batch> _inFlight = [];

    /// <summary>No other queued batch is run or committed meanwhile, so its connections need no pause.</summary>
    private Batch? _preparing;

    /// <summary>Its connections, once it has gone to the thread pool. A run there shortens its list, so no step may read that.</summary>
    private List<CommandSource>? _preparingOnPool;

    /// <summary>One of those in flight. No queued batch begins until it is answered.</summary>
    private Batch? _awaited;

    /// <summary>It shrinks while commits are refused, until the command that causes this is alone.</summary>
    private int _batchMax = Batch.CountMax;

    private ImmutableHashSet<SectionId> _notRebuilt = [];
    private long _notRebuiltUntil;
    private long _serialUntil = long.MinValue;
    private long _pausedUntil = long.MinValue;
    private QueueTime _now;
    private List<QueueEffect> _effects = [];

    /// <summary>From when on <see cref="QueueInput.Proceed"/> has something to do; <see cref="long.MaxValue"/> if it has to wait for another input.</summary>
    public long DueAt => Math.Min(Waiters.DueAt, MayRead || MayBegin ? _pausedUntil : long.MaxValue);

    public bool HasWaiters => Waiters.Count > 0;

    private Waiters Waiters => field ??= new(_waiting, effect => _effects.Add(effect));

    private Compactions Compactions => field ??= new(_waiting);

    private bool MayRead => _reads.Count > 0 && _readsAtHost.Count < ReadsAtHostMax;

    private bool MayBegin => _preparing is null && _awaited is null && _waiting.Ready > 0 && _inFlight.Count < InFlightMax;

    private int InFlightMax
    {
        get
        {
            if (_now.Monotonic < _serialUntil)
                return 1;
            return _inFlight is [.., { IsFull: true }] ? FullCommitsMax : CommitsMax;
        }
    }

    /// <summary>A queued command takes effect after all that its connection has added before.</summary>
    public void Add(Work work)
    {
        if (work.Blocking is not null)
            Waiters.Add(work);
        else if (work.IsQueued)
            _waiting.Add(work);
        else
            _reads.Enqueue(work);
    }

    /// <summary>A step runs at most one read and one batch, so that it stays short.</summary>
    /// <param name="effects">Added to, in the order in which they are to be carried out.</param>
    public void Step(QueueInput input, QueueTime now, List<QueueEffect> effects)
    {
        _now = now;
        _effects = effects;
        if (input is QueueInput.Response response)
            _readsAtHost.Remove(response.Batch);
        Take(input, now);
    }

    private Handled Take(QueueInput input, QueueTime now) => input switch
    {
        QueueInput.Response { Batch.IsDropped: true } => Handled.Yes,
        QueueInput.Proceed => TakeProceed(),
        QueueInput.Opened { Error: { } error } opened => Fail(opened.Batch, error),
        QueueInput.Opened opened => TakeOpened(opened),
        QueueInput.Ran ran => OnRan(ran.Batch),
        QueueInput.LookedUp found => TakeLookedUp(found),
        QueueInput.RoomMade made => Commit(made.Batch),
        QueueInput.Failed failed => OnFailed(failed.Batch, failed.Failure),
        QueueInput.Answered answered => OnAnswered(answered.Batch, answered.Answer),
        QueueInput.Resumed resumed => PutBack(resumed.Batch),
        QueueInput.Changed changed => OnChanged(changed.Changes),
        QueueInput.Gap => Waiters.OnGap(now.Monotonic),
        QueueInput.Sweep => TakeSweep(),
        QueueInput.Closed closed => Waiters.OnClosed(closed.Work, now.Monotonic),
        QueueInput.TurnAsked asked => TakeTurnAsked(asked),
    };

    private Handled TakeProceed()
    {
        Proceed();
        return Handled.Yes;
    }

    private Handled TakeOpened(QueueInput.Opened opened)
    {
        Run(opened.Batch);
        return Handled.Yes;
    }

    private Handled TakeLookedUp(QueueInput.LookedUp found)
    {
        found.Batch.OnFetched(found.Fetched, found.AskedAt);
        Run(found.Batch);
        return Handled.Yes;
    }

    private Handled TakeSweep()
    {
        DropAbandoned();
        DropAbandonedReads();
        return Handled.Yes;
    }

    private Handled TakeTurnAsked(QueueInput.TurnAsked asked)
    {
        Waiters.OnTurnAsked(asked.Key, asked.Losses);
        return Handled.Yes;
    }

    /// <summary>Checks the invariants between two steps. It visits every command, so only tests call it.</summary>
    /// <param name="requests">Those that have no response yet.</param>
    public void Verify(IReadOnlyList<QueueEffect.Request> requests)
    {
        var queued = requests.Where(request => request.Batch.IsQueued).ToList();
        var committing = queued.OfType<QueueEffect.Commit>().Select(request => request.Batch);
        var preparing = queued.Where(request => request is not (QueueEffect.Commit or QueueEffect.Wait)).Select(request => request.Batch);
        Require(committing.SequenceEqual(_inFlight), "the commits in flight are those without an answer");
        Require(preparing.SequenceEqual(_preparing is null ? [] : [_preparing]), "one batch is prepared at a time, and it has a request");
        Require(_inFlight.Count <= FullCommitsMax, "the commits in flight are limited");
        Require(_awaited is null || _inFlight.Contains(_awaited), "only a commit in flight is awaited");
        Require(_batchMax is >= 1 and <= Batch.CountMax, "a batch takes a limited number of commands, and at least one");
        foreach (var (index, later) in _inFlight.Index())
            Require(!_inFlight.Take(index).Any(one => one.Keys.ChangesAnyOf(later.Keys)), "no commit uses a key that is in flight");
        _waiting.Verify(queued.Select(request => request.Batch), _preparing);
        Waiters.Verify();
    }

    private Handled OnChanged(IReadOnlyList<SectionChange> changes)
    {
        foreach (var change in changes)
        {
            if (change.Kind is SectionChangeKind.Deleted or SectionChangeKind.Expired)
                Waiters.OnDeleted(change.Id, _now.Monotonic);
            else
                Waiters.OnChanged(change.Id, _now.Monotonic);
        }

        return Handled.Yes;
    }

    /// <summary>No command runs behind a stuck commit, so the connections of clients that have given up would pile up.</summary>
    private void DropAbandoned()
    {
        HashSet<CommandSource> preparing = [.. _preparingOnPool ?? _preparing?.Works.Select(work => work.Source) ?? []];
        List<Work> abandoned = [];
        foreach (var commands in _waiting.Turns)
        {
            var first = commands.Peek();
            if (first.Blocking is not null || preparing.Contains(first.Source))
                continue;
            first.Source.Check(first.BeganAt);
            if (first.Source.IsAbandoned)
                abandoned.AddRange(commands);
        }

        abandoned.ForEach(work => work.Refuse(work.Source.Refusal!));
        _waiting.Remove(abandoned);
        Answer(abandoned);
    }

    /// <summary>A read of a key waits for the commit that changes it, whichever host has sent that.</summary>
    private void DropAbandonedReads()
    {
        var asking = _readsAtHost.Where(static batch => !batch.IsDropped).ToList();
        List<Work> waiting = [.. _reads];
        List<Work> reads = [.. asking.Select(static batch => batch.Works[0]), .. waiting];
        reads.ForEach(static read => read.Source.Check(read.BeganAt));
        var abandoned = reads.Where(static read => read.Source.IsAbandoned).ToHashSet();

        foreach (var batch in asking)
            batch.IsDropped = abandoned.Contains(batch.Works[0]);
        _reads.Clear();
        foreach (var read in waiting.Except(abandoned))
            _reads.Enqueue(read);
        foreach (var read in abandoned)
            read.Refuse(read.Source.Refusal!);
        Answer([.. abandoned]);
    }

    private void AskHost(QueueEffect.Request request)
    {
        if (!request.Batch.IsQueued)
            _readsAtHost.Add(request.Batch);
        _effects.Add(request);
    }

    private void Proceed()
    {
        Waiters.OnTime(_now.Monotonic);
        if (_now.Monotonic < _pausedUntil)
            return;
        if (MayRead)
            Run(new([_reads.Dequeue()]));
        if (!MayBegin)
            return;
        _preparing = _waiting.Peek(_batchMax);
        if (Compactions.Step is { } step)
            _preparing.EndBefore(IsCompaction(_preparing) ? work => work != step : work => work == step);

        // The primary has reserved only the keys of the commit that has lost, so further commands could make the retry lose again.
        if (_preparing.Works[0].HasAskedPriority)
            _preparing.EndBefore(static work => !work.HasAskedPriority);
        Run(_preparing);
    }

    private void Run(Batch batch)
    {
        if (!host.HasLease)
        {
            HoldBack(batch);
            return;
        }

        if (IsLate(batch.Works[0]))
        {
            var late = new Reply.Error($"TRYAGAIN nothing was applied within {timeout.TotalSeconds:0.#} s", ErrorKind.TryAgain);
            FailLate(batch, batch.Works[0].LastRefusal ?? late);
            return;
        }

        if (_now.Monotonic >= _notRebuiltUntil)
            _notRebuilt = [];
        batch.Limits = new(host.CollectionMaxBytes, _notRebuilt);
        batch.Reader ??= host.Reader;
        if (batch.Reader is null && IsCompaction(batch))
        {
            // An open would create a checkpoint again that the operator has unlinked.
            Fail(batch, new("ERR the database is closed"));
        }
        else if (batch.Reader is null)
        {
            _effects.Add(new QueueEffect.Open(batch));
        }
        else if (batch.Works.Exists(static work => work.NeedsPool))
        {
            RunOnPool(batch);
        }
        else
        {
            batch.Run(_now.Wall, isOnLoop: true);
            OnRan(batch);
        }
    }

    private void RunOnPool(Batch batch)
    {
        if (batch == _preparing)
            _preparingOnPool = batch.Works.ConvertAll(static work => work.Source);
        _effects.Add(new QueueEffect.Run(batch));
    }

    /// <summary>Without its lease, the host gets no command. Once it had one, nobody could say that it was not applied.</summary>
    private void HoldBack(Batch batch)
    {
        var refusal = new Reply.Error(MajorityWatch.Refusal, ErrorKind.TryAgain);
        if (host.IsCutOff)
        {
            Fail(batch, refusal);
        }
        else if (IsLate(batch.Works[0]))
        {
            FailLate(batch, refusal);
        }
        else
        {
            _pausedUntil = _now.Monotonic + Pause;
            PutBack(batch);
        }
    }

    private bool IsLate(Work work) => _now.Monotonic - work.BeganAt > _timeout;

    private bool IsCompaction(Batch batch) => batch.Works[0] == Compactions.Step;

    private void FailLate(Batch batch, Reply.Error error)
    {
        batch.EndBefore(work => !IsLate(work));
        Fail(batch, error);
    }

    private Handled OnRan(Batch batch)
    {
        foreach (var bug in batch.Bugs ?? [])
            _effects.Add(new QueueEffect.Report(bug));
        if (batch.Lookup is not null && batch.Works.Exists(static work => work.HasScript))
            _serialUntil = _now.Monotonic + SerialTime;
        if (batch.Failure is { } failure)
            OnEnded(batch, failure);
        else if (batch.IsQueued && LastToAwait(batch) is { } earlier)
            PutBehind(batch, earlier);
        else if (batch.Lookup is not null)
            AskHost(new QueueEffect.LookUp(batch));
        else if (batch.Transaction is null)
            Finish(batch);
        else if (HasRoomFor(batch))
            Commit(batch);
        else if (_inFlight is [.., var last])
            PutBehind(batch, last);
        else if (Compactions.Step is not null)
            PutBehindCompaction(batch);
        else
            _effects.Add(new QueueEffect.MakeRoom(batch));
        return Handled.Yes;
    }

    private void OnEnded(Batch batch, Exception failure)
    {
        switch (failure)
        {
            case NeedsPoolException:
                RunOnPool(batch);
                break;
            case WaitException wait:
                SetAside(batch);
                _effects.Add(new QueueEffect.Wait(batch, wait));
                break;
            case ReplyException refused:
                Fail(batch, refused.Reply);
                break;
            default:
                Fail(batch, (failure as LimitException ?? LimitException.Of(failure)).Reply);
                break;
        }
    }

    /// <summary>
    /// A commit that has read a key of an earlier one would conflict with it. One that writes the key could be overwritten, if the earlier
    /// one is refused for now and repeated.
    /// </summary>
    private Batch? LastToAwait(Batch batch)
    {
        if (_inFlight.Count == 0)
            return null;
        var awaitsAll = batch.Works.Exists(static work => work.AwaitsCommits);
        return _inFlight.FindLast(earlier => awaitsAll || earlier.Keys.ChangesAnyOf(batch.Keys));
    }

    /// <summary>The host may not have applied the commits in flight yet, so all that they write counts too.</summary>
    private bool HasRoomFor(Batch batch)
    {
        var written = batch.Keys.FootprintWritten;
        if (written == 0 || IsCompaction(batch))
            return true;
        var reserve = batch.Keys.OnlyConsumes ? batch.Limits.ConsumerReserveBytes : 0;
        return written + _inFlight.Sum(static earlier => earlier.Keys.FootprintWritten) - reserve <= host.Room;
    }

    /// <summary>Redis would have freed that memory already, so no write is refused and no key is evicted for it.</summary>
    private void PutBehindCompaction(Batch batch)
    {
        PutBack(batch);
        Compactions.Hurry();
    }

    /// <summary>Nothing overtakes it meanwhile, so a command on several hot keys cannot starve.</summary>
    private void PutBehind(Batch batch, Batch earlier)
    {
        _awaited = earlier;
        PutBack(batch);
    }

    private Handled Commit(Batch batch)
    {
        var first = batch.Works[0];
        var transaction = batch.Transaction!;
        var isSlow = batch.Keys.IsLarge || batch.Keys.DependsOnAllKeys || batch.RunTime > SlowRun;
        if (isSlow)
            transaction = transaction with { RetryTime = RetryTimeFactor * AisTime.FromTimeSpan(batch.RunTime) };
        var asksPriority = first.HasAskedPriority || (!transaction.IsEmpty && (isSlow || first.Conflicts >= ConflictsBeforePriority));
        if (asksPriority && TimeForNextAttempt(first) is var retryTime && retryTime > transaction.RetryTime)
            transaction = transaction with { RetryTime = retryTime };
        foreach (var work in batch.Works)
        {
            work.HasAskedPriority = asksPriority;
            work.CommitSentAt = _now.Monotonic;
        }

        SetAside(batch);
        if (batch.IsQueued)
            _inFlight.Add(batch);

        // Any later commit of the session would end its priority.
        if (asksPriority)
            _awaited = batch;
        AskHost(new QueueEffect.Commit(batch, transaction with { AsksPriority = asksPriority }));
        return Handled.Yes;
    }

    /// <summary>Behind a slow link or on a busy machine, the usual priority would always end before the retry arrives.</summary>
    /// <returns>Nanoseconds; 0 if the usual priority is enough.</returns>
    private long TimeForNextAttempt(Work work)
    {
        var lastAttempt = (_now.Monotonic - work.CommitSentAt) ?? 0;
        var timeLeft = work.BeganAt + _timeout - _now.Monotonic;
        return lastAttempt > AisTime.FromTimeSpan(SlowRun) ? Math.Min(AttemptTimeFactor * lastAttempt, timeLeft) : 0;
    }

    private Handled OnAnswered(Batch batch, SessionProtocol.Answer answer)
    {
        _inFlight.Remove(batch);
        if (_awaited == batch)
            _awaited = null;
        if (answer.Status == AisStatus.Ok)
            Finish(batch);
        else if (answer.Status == AisStatus.FailedOperation)
            OnConflict(batch);
        else
            OnFailed(batch, HostException.Of(answer, isChange: !batch.Transaction!.IsEmpty));
        return Handled.Yes;
    }

    private void OnConflict(Batch batch)
    {
        // An expiry is no sign of contention.
        if (!batch.Keys.HasOverdueKey)
            _effects.Add(new QueueEffect.Count(RedisCount.Conflicts, 1));
        foreach (var work in batch.Works)
            work.Conflicts++;
        if (batch.Works[0].Conflicts >= ConflictsMax)
            Fail(batch, Reply.Error.TryAgain("others keep changing the keys"));
        else
            PutBack(batch);
    }

    private Handled OnFailed(Batch batch, HostException failure)
    {
        if (failure.IsUnknown)
        {
            if (!IsCompaction(batch))
                _effects.Add(new QueueEffect.Count(RedisCount.UnknownOutcomes, batch.Works.Count));
            Fail(batch, failure.Reply, isUnknown: true);
        }
        else if (failure.Status == AisStatus.TryAgain)
        {
            OnTryAgain(batch, failure.Reply);
        }
        else if (failure.Status == AisStatus.NoResources && batch.Transaction is not null && batch.Keys.RebuiltIds.Any())
        {
            RetryWithoutRebuild(batch);
        }
        else if (failure.Status == AisStatus.Unavailable || batch.Works.Count == 1)
        {
            Fail(batch, failure.Reply);
        }
        else
        {
            _batchMax = batch.Works.Count / 2;
            PutBack(batch);
        }

        return Handled.Yes;
    }

    /// <summary>A rebuild writes the whole collection, so full hosts would refuse the very pops that make room.</summary>
    private void RetryWithoutRebuild(Batch batch)
    {
        if (_notRebuilt.IsEmpty)
            _notRebuiltUntil = _now.Monotonic + RebuildPause;
        _notRebuilt = _notRebuilt.Union(batch.Keys.RebuiltIds);
        PutBack(batch);
    }

    private void OnTryAgain(Batch batch, Reply.Error refusal)
    {
        foreach (var work in batch.Works)
            work.LastRefusal = refusal;

        // A checkpoint that was unlinked or lost can be opened again at once.
        if (host.Reader == batch.Reader)
            _pausedUntil = _now.Monotonic + Pause;
        PutBack(batch);
    }

    /// <summary>The queue goes on with the other connections.</summary>
    private void SetAside(Batch batch)
    {
        EndPreparing(batch);
        if (batch.IsQueued)
            _waiting.Pause(batch.Works);
    }

    /// <summary>Nothing of it was applied. Its commands run again before all others, unless their clients have given up by then.</summary>
    private Handled PutBack(Batch batch)
    {
        EndPreparing(batch);
        if (batch.IsQueued)
            _waiting.Resume(batch.Works);
        else
            _reads.Enqueue(batch.Works[0]);
        return Handled.Yes;
    }

    private Handled Fail(Batch batch, Reply.Error error, bool isUnknown = false)
    {
        Remove(batch);
        if (IsCompaction(batch))
        {
            batch.Works[0].Fail(error);
            Compactions.OnStepEnded(mayRepeat: isUnknown, _now.Monotonic);
            return Handled.Yes;
        }

        List<Work> failed = [];
        foreach (var work in batch.Works)
        {
            // A waiter outlasts a failover, unless it may have taken an element.
            var mayLookAgain = isUnknown ? work.Reply is Reply.Null || work.IsRead : error.Kind == ErrorKind.TryAgain;
            if (mayLookAgain && work is { HasWaited: true, IsRefused: false })
                Waiters.OnLookFailed(work, _now.Monotonic);
            else
                failed.Add(work);
        }

        failed.ForEach(work => work.Fail(error));
        Answer(failed);
        return Handled.Yes;
    }

    private void Finish(Batch batch)
    {
        if (batch.IsQueued)
            _batchMax = Math.Min(Batch.CountMax, 2 * _batchMax);
        Remove(batch);
        if (IsCompaction(batch))
        {
            Compactions.OnStepEnded(mayRepeat: false, _now.Monotonic);
            return;
        }

        Compactions.OnCommitted(batch, _now.Monotonic);
        Answer(batch.Works);
    }

    private void Remove(Batch batch)
    {
        EndPreparing(batch);
        if (batch.IsQueued)
            _waiting.Remove(batch.Works);
    }

    private void Answer(List<Work> works)
    {
        _effects.Add(new QueueEffect.Finish(works.FindAll(static work => work.Blocking is null)));
        foreach (var work in works)
            if (work.Blocking is not null)
                Waiters.OnLooked(work, _now.Monotonic);
    }

    private void EndPreparing(Batch batch)
    {
        if (_preparing != batch)
            return;
        _preparing = null;
        _preparingOnPool = null;
    }
}
