using System.Collections.Concurrent;

namespace Checkpoint.Redis;

/// <summary>Steps the <see cref="CommitQueue"/> of one database on the event loop, and carries out its effects. Thread-safe.</summary>
/// <remarks>
/// An exception on the event loop would end the host. So a queue that throws is replaced, and the connections that have commands in it
/// are closed without a reply, because nobody knows any longer which of those were applied.
/// </remarks>
internal sealed class QueueDriver(
    Database database, QueueJobs jobs, RedisGrant grant, IRedisHost host, TimeSpan timeout, RedisCounters counters)
{
    /// <summary>Nanoseconds. A timer cannot hold every timeout of a blocking command.</summary>
    private const long AlarmMax = 3600 * AisTime.NanosecondsPerSecond;

    private readonly ConcurrentQueue<Work> _arrived = new();
    private bool _isPosted;

    // Only the event loop uses the fields from here on.
    private readonly List<QueueEffect> _effects = [];

    /// <summary>The commands in the queue. A queue that has thrown cannot be trusted to list them.</summary>
    private readonly HashSet<Work> _unanswered = [];

    /// <summary>The batches whose commit or eviction is under way.</summary>
    private readonly HashSet<Batch> _writing = [];

    /// <summary>Those of them whose queue has been replaced.</summary>
    private readonly HashSet<Batch> _orphans = [];

    private CommitQueue _queue = new(database, timeout);
    private long _alarmAt = long.MaxValue;

    private ChangeWatch Watch => field ??= new(grant, host, timeout, Post);

    private ITimer Alarm =>
        field ??= host.Clock.CreateTimer(_ => OnLoop(OnAlarm), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <inheritdoc cref="CommitQueue.Add"/>
    /// <returns>It ends on the event loop.</returns>
    /// <exception cref="DropException">The queue has failed. The command is applied once or not at all.</exception>
    public Task<Reply> RunAsync(Work work)
    {
        work.Completion = new();
        _arrived.Enqueue(work);
        PostProceed();
        return work.Completion.Task;
    }

    public void Post(QueueInput input) => OnLoop(() => Step(input));

    /// <summary>Called about once per second.</summary>
    public void Check() => OnLoop(() =>
    {
        Watch.Check(_queue.HasWaiters);
        if (_unanswered.Count > 0)
            Step(new QueueInput.Sweep());
    });

    public void StopWatch() => OnLoop(() => Watch.Stop());

    private void OnLoop(Action action) => host.Post(() =>
    {
        try
        {
            action();
        }
        catch (Exception bug)
        {
            ReplaceQueue(bug);
        }
    });

    private void ReplaceQueue(Exception bug)
    {
        host.ReportBug($"the Redis command queue of {grant.Checkpoint} failed, and is replaced", bug);
        counters.Add(RedisCount.UnknownOutcomes, _unanswered.Count);
        _queue = new(database, timeout);
        _effects.Clear();
        _orphans.UnionWith(_writing);

        // The later commands of these connections must not take effect without the lost ones (X5).
        foreach (var work in _unanswered)
            work.Source.Abandon();
        foreach (var work in _unanswered)
            work.Completion!.SetException(new DropException($"the command queue of {grant.Checkpoint} has failed"));
        _unanswered.Clear();
        if (!_arrived.IsEmpty)
            PostProceed();
    }

    /// <summary>The connections that are ready now have their turns first, so that their commands join the batch.</summary>
    private void PostProceed()
    {
        var wasPosted = Interlocked.Exchange(ref _isPosted, true);
        if (!wasPosted)
            OnLoop(Proceed);
    }

    private void Proceed()
    {
        Interlocked.Exchange(ref _isPosted, false);

        // The new queue does not know the keys of those commits, which could therefore replace its later writes (X4).
        if (_orphans.Count > 0)
            return;
        while (_arrived.TryDequeue(out var work))
        {
            _unanswered.Add(work);
            _queue.Add(work);
        }

        Step(QueueInput.Proceed.Instance);
    }

    private void Step(QueueInput input)
    {
        var now = new QueueTime(host.Clock.GetTimestamp(), database.ReadWallClock());
        _queue.Step(input, now, _effects);
        foreach (var effect in _effects)
            CarryOut(effect);
        _effects.Clear();
        if (_queue.HasWaiters)
            Watch.Keep();
        var dueAt = _queue.DueAt;
        if (dueAt <= now.Monotonic)
            PostProceed();
        else if (dueAt < _alarmAt)
            SetAlarm(dueAt, now.Monotonic);
    }

    private void SetAlarm(long dueAt, long now)
    {
        _alarmAt = dueAt;

        // A timer drops the fraction of a millisecond, and would then fire again and again until the time has come.
        var delay = AisTime.ToTimeSpan(Math.Min(dueAt - now, AlarmMax));
        Alarm.Change(TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
    }

    private void OnAlarm()
    {
        _alarmAt = long.MaxValue;
        Step(QueueInput.Proceed.Instance);
    }

    private Handled CarryOut(QueueEffect effect) => effect switch
    {
        QueueEffect.Finish finish => DoFinish(finish),
        QueueEffect.Request request => Start(request),
        QueueEffect.AskTurn ask => AskTurn(ask),
        QueueEffect.Count count => DoCount(count),
        QueueEffect.Report report => DoReport(report),
    };

    private Handled DoFinish(QueueEffect.Finish finish)
    {
        foreach (var work in finish.Works)
            Finish(work);
        return Handled.Yes;
    }

    private Handled DoCount(QueueEffect.Count count)
    {
        counters.Add(count.What, count.Amount);
        return Handled.Yes;
    }

    private Handled DoReport(QueueEffect.Report report)
    {
        jobs.Report(report.Bug);
        return Handled.Yes;
    }

    private void Finish(Work work)
    {
        var reply = work.Finish();
        _unanswered.Remove(work);
        work.Completion!.SetResult(reply);
    }

    private Handled Start(QueueEffect.Request request)
    {
        var asker = _queue;
        jobs.Start(request, response => OnLoop(() => OnResponse(asker, response)));
        if (request is QueueEffect.Commit or QueueEffect.MakeRoom)
            _writing.Add(request.Batch);
        return Handled.Yes;
    }

    private void OnResponse(CommitQueue asker, QueueInput.Response response)
    {
        _writing.Remove(response.Batch);
        _orphans.Remove(response.Batch);
        if (asker == _queue)
            Step(response);
        else
            PostProceed();
    }

    private Handled AskTurn(QueueEffect.AskTurn ask)
    {
        foreach (var peer in host.Peers())
            host.Send(peer, new PeerMessage.TurnWanted(host.Self, grant.Checkpoint, ask.Key, ask.Losses));
        return Handled.Yes;
    }
}
