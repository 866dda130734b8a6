using Checkpoint.Protocol;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Client.Connection;

/// <summary>
/// A client's one connection, whatever carries it. Whoever brings something (a caller, the thread that reads a link, the clock) asks
/// <see cref="ConnectionState"/> under the lock what follows, and does it; so a call wakes no thread of this process but the one that waits for its answer.
/// </summary>
internal sealed class ClientConnection
{
    /// <summary>Between two looks at deadlines and silence.</summary>
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly ConnectionSetup _setup;
    private readonly ConnectionState _state;
    private readonly Dictionary<ulong, ChangeReader> _readers = [];
    private readonly List<ConnectionEffect> _effects = [];
    private readonly Queue<ConnectionChangedEventArgs> _news = new();
    private TaskCompletionSource<string> _nextChange = new();
    private Action<ConnectionEffect.Join>? _join;
    private ISessionLink? _link;
    private ITimer? _timer;
    private long _bytesHeard;
    private bool _isTelling;
    private bool _isFlushQueued;

    public ClientConnection(ConnectionSetup setup)
    {
        _setup = setup;
        _state = new ConnectionState(setup.Times, setup.WaitingCallsMax);
    }

    /// <inheritdoc cref="ConnectionSetup.BusyPoll"/>
    public TimeSpan BusyPoll => _setup.BusyPoll;

    /// <summary>Completes with the reason of the next change of status, before any handler hears of it, and under the lock: wait for it, never await it.</summary>
    public Task<string> NextChange => Volatile.Read(ref _nextChange).Task;

    /// <summary>The status of the last refusal (Ok: nobody refused), and why there is no connection.</summary>
    public (AisStatus Refusal, string Why) Trouble
    {
        get
        {
            lock (_gate)
                return _state.Trouble;
        }
    }

    /// <inheritdoc cref="ConnectionState.Denial"/>
    public SessionProtocol.Farewell? Denial
    {
        get
        {
            lock (_gate)
                return _state.Denial;
        }
    }

    /// <summary>Where the calls have gone that end now, if they have gone anywhere.</summary>
    public bool HasSession => Host is not null;

    /// <inheritdoc cref="ConnectionState.Host"/>
    public HostId? Host
    {
        get
        {
            lock (_gate)
                return _state.Host;
        }
    }

    /// <param name="join">Begins an attempt; called under the lock, so what comes of it is told later.</param>
    public void Start(Action<ConnectionEffect.Join> join)
    {
        lock (_gate)
        {
            if (_state.IsClosed)
                return; // Its actor system ended in the meantime.
            _join = join;
            _timer = _setup.Clock.CreateTimer(_ => Tick(), null, TickInterval, TickInterval);
        }

        Step(now => _state.Start(now, _effects));
    }

    /// <summary>For a client that has its session already, and ends with it instead of looking for another.</summary>
    /// <param name="join">Joins with it, as attempt 1.</param>
    public void StartWith(Action<ClientConnection> join)
    {
        lock (_gate) // So that nobody finds the first attempt too slow.
        {
            Start(next =>
            {
                if (next.Attempt > 1)
                    WorkerThreads.Shared.Queue(() => Close(Trouble.Why));
            });
            join(this);
        }
    }

    /// <summary>Every call that has no answer gets one, and so does each that comes later.</summary>
    public void Close(string why)
    {
        Step(_ => _state.Close(why, _effects));
        _timer?.Dispose();
    }

    /// <inheritdoc cref="ConnectionState.Deny"/>
    public void Deny(string why) => Step(_ => _state.Deny(new(AisStatus.Access, why), _effects));

    /// <summary>
    /// Sends the call. While other calls are in flight and the thread pool has work waiting, the send goes behind that work, so that the
    /// calls which it makes share one system call. If the pool is starved, the next answer or tick sends them.
    /// </summary>
    public void Submit(Call call)
    {
        var hasCompany = false;
        var link = StepWithoutFlush(now =>
        {
            hasCompany = _state.Unanswered > 0;
            _state.Submit(call, now, _effects);
        });
        if (hasCompany && !call.IsBlocking && Thread.CurrentThread.IsThreadPoolThread && ThreadPool.PendingWorkItemCount > 0)
            QueueFlush();
        else
            link?.Flush();
    }

    /// <summary>Reads what the host of this machine shows, without a call.</summary>
    /// <returns>Null: the host has to be asked.</returns>
    public byte[]? TryReadShown(ulong handle, SectionId id, long offset, long size, out long expiration)
    {
        expiration = 0;
        lock (_gate)
            return _link?.Shown is { } shown && _state.ReadableBeside(handle) is { } incarnation
                ? shown.TryRead(incarnation, id.Bytes.Span, offset, size, BootClock.Instance, out expiration)
                : null;
    }

    /// <inheritdoc cref="ConnectionState.NameOf"/>
    public CheckpointName? NameOf(ulong handle)
    {
        lock (_gate)
            return _state.NameOf(handle);
    }

    public void Cancel(Call call) => Step(_ => _state.Cancel(call));

    /// <summary>From now on changes of the handle go to this reader.</summary>
    public void Subscribe(ulong handle, ChangeReader reader)
    {
        lock (_gate)
            _readers[handle] = reader;
    }

    public void Unsubscribe(ulong handle, ChangeReader reader)
    {
        lock (_gate)
        {
            if (_readers.GetValueOrDefault(handle) != reader)
                return;
            _readers.Remove(handle);
            _state.StopTracking(handle);
        }
    }

    /// <summary>The reader of a handle's changes has consumed so many messages.</summary>
    public void GiveCredit(ulong handle, int events) => Step(_ =>
    {
        _readers.GetValueOrDefault(handle)?.FlushGap();
        _state.GiveCredit(handle, events, _effects);
    });

    /// <summary>For the present host, if there is one; it does not answer.</summary>
    public void Tell(SessionProtocol.IMessage message) => Step(_ => _state.Tell(message, _effects));

    /// <summary>An attempt has found a session.</summary>
    /// <returns>False when nobody waits for it any more: the link was left.</returns>
    public bool Joined(int attempt, SessionProtocol.Welcome welcome, ISessionLink link)
    {
        var isUsed = false;
        Step(now =>
        {
            var before = _link;
            _link = link;
            _bytesHeard = 0;
            isUsed = _state.Welcomed(attempt, welcome, link.Way, now, _effects);
            if (isUsed)
                return;
            _link = before;
            link.Leave("another host serves this client already");
        });
        return isUsed;
    }

    /// <inheritdoc cref="ConnectionState.Found"/>
    public void Found(int attempt)
    {
        lock (_gate)
            _state.Found(attempt, _setup.Now());
    }

    /// <inheritdoc cref="ConnectionState.Refused"/>
    public void Refused(int attempt, SessionProtocol.Farewell refusal) => Step(_ => _state.Refused(attempt, refusal, _effects));

    /// <inheritdoc cref="ConnectionState.Unreachable"/>
    public void Unreachable(string address, string? cause)
    {
        lock (_gate)
            _state.Unreachable(address, cause);
    }

    /// <summary>An earlier session on the same host may live on for its patience with silence: what comes by another link than the present one is nothing to us.</summary>
    public void Received(ISessionLink link, SessionProtocol.IMessage message) => ReceivedAndHeld(link, message)?.Release(continuesHere: false);

    /// <inheritdoc cref="Received"/>
    /// <returns>The call that this message answers, if no other is under way. Its caller waits until it is released.</returns>
    public Call? ReceivedAndHeld(ISessionLink link, SessionProtocol.IMessage message)
    {
        Call? held = null;
        Step(now =>
        {
            if (_link != link)
                return;
            var only = _state.OnlyCallOf(message);
            only?.IsHeld = true;
            try
            {
                _state.Receive(message, now, _effects);
            }
            finally
            {
                only?.IsHeld = false;
                held = only is { IsAnswered: true } ? only : null;
            }
        });
        return held;
    }

    /// <summary>Nothing more comes by this link.</summary>
    public void Broken(ISessionLink link, string reason) => Step(now =>
    {
        if (_link == link)
            _state.Lost(reason, now, _effects);
    });

    private void Tick() => Step(now =>
    {
        if (_link is { } link && link.BytesHeard != _bytesHeard)
        {
            _bytesHeard = link.BytesHeard;
            _state.Heard(now);
        }

        _state.Tick(now, _effects);
    });

    private void QueueFlush()
    {
        var wasQueued = Interlocked.Exchange(ref _isFlushQueued, true);
        if (!wasQueued)
            ThreadPool.UnsafeQueueUserWorkItem(static connection => connection.FlushQueued(), this, preferLocal: false);
    }

    private void FlushQueued() => Step(_ => Volatile.Write(ref _isFlushQueued, false));

    private void Step(Action<long> step) => StepWithoutFlush(step)?.Flush();

    /// <returns>The link, which the caller has to flush.</returns>
    private ISessionLink? StepWithoutFlush(Action<long> step)
    {
        lock (_gate)
        {
            try
            {
                step(_setup.Now());
                Perform();
            }
            catch (Exception e)
            {
                // It would not know any more which call is where: every caller is told so, and the client is of no use.
                _effects.Clear();
                _state.Close($"the client failed: {e}", _effects);
                Perform();
            }

            return _link;
        }
    }

    private void Perform()
    {
        for (var i = 0; i < _effects.Count; i++)
            Perform(_effects[i]);
        _effects.Clear();
    }

    private Handled Perform(ConnectionEffect effect) => effect switch
    {
        ConnectionEffect.Send send => DoSend(send),
        ConnectionEffect.Push push => DoPush(push),
        ConnectionEffect.EndOfChanges end => DoEndOfChanges(end),
        ConnectionEffect.Leave leave => DoLeave(leave),
        ConnectionEffect.Join join => DoJoin(join),
        ConnectionEffect.StatusChanged changed => DoStatusChanged(changed),
    };

    private Handled DoSend(ConnectionEffect.Send send)
    {
        _link?.Send(send.Message, send.Bytes);
        return Handled.Yes;
    }

    private Handled DoPush(ConnectionEffect.Push push)
    {
        _readers.GetValueOrDefault(push.Handle)?.Offer(push.Change);
        return Handled.Yes;
    }

    private Handled DoEndOfChanges(ConnectionEffect.EndOfChanges end)
    {
        if (_readers.Remove(end.Handle, out var reader))
            reader.End(new CheckpointException(end.Status, end.Reason) { Cause = end.Cause });
        return Handled.Yes;
    }

    private Handled DoLeave(ConnectionEffect.Leave leave)
    {
        if (leave.SaysFarewell)
            _link?.Leave(leave.Reason);
        else
            _link?.Abandon();
        _link = null;
        return Handled.Yes;
    }

    private Handled DoJoin(ConnectionEffect.Join join)
    {
        _join!(join);
        return Handled.Yes;
    }

    private Handled DoStatusChanged(ConnectionEffect.StatusChanged changed)
    {
        Announce(new ConnectionChangedEventArgs(changed.Status, changed.HostName, changed.Reason));
        return Handled.Yes;
    }

    /// <summary>In order, and not on the thread that brought the news: the application's handler may wait for what that thread brings next.</summary>
    private void Announce(ConnectionChangedEventArgs changed)
    {
        Interlocked.Exchange(ref _nextChange, new()).SetResult(changed.Reason);
        _news.Enqueue(changed);
        if (_isTelling)
            return;
        _isTelling = true;
        WorkerThreads.Shared.Queue(TellNews);
    }

    private void TellNews()
    {
        while (true)
        {
            ConnectionChangedEventArgs? changed;
            lock (_gate)
            {
                if (!_news.TryDequeue(out changed))
                {
                    _isTelling = false;
                    return;
                }
            }

            try
            {
                _setup.Told(changed);
            }
            catch (Exception e)
            {
                Close($"a handler of ConnectionChanged failed: {e}");
            }
        }
    }
}
