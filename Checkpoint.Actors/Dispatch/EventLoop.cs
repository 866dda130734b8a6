using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Akka.Actor;
using Checkpoint.Actors.Replication;
using Checkpoint.Transport.Links;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// One <see cref="InputThread"/> for many descriptors: the kernel (epoll) says which of them have something to read, and each is read once a round, so
/// none waits for one that has more. What the actors send for a round's inputs goes out at its end: the more there is to do, the fewer calls of the
/// kernel each input takes. Thread-safe; each actor system has one.
/// <code>
///   wait --> read A --> read B --> ... --> send what has gathered --> run what was posted --> wait
/// </code>
/// </summary>
public sealed class EventLoop : IExtension, IDisposable
{
    private const int EventsMax = 64;

    /// <summary>Only what is touched is memory. Actors run on it.</summary>
    private const int StackBytes = 1024 * 1024;

    /// <summary>Descriptors are numbered from 1.</summary>
    private const ulong WakeUp = 0;

    /// <summary>Then the descriptors are read again, so that no heartbeat waits for all that was posted.</summary>
    private static readonly TimeSpan PostedTimeMax = TimeSpan.FromMilliseconds(1);

    private readonly Lock _gate = new();
    private readonly ConcurrentQueue<Action> _posted = new();
    private readonly Dictionary<ulong, Watched> _watched = [];
    private readonly SafeFileHandle _events = Epoll.Create();
    private readonly SafeFileHandle _wakeUp = Epoll.CreateWakeUp();
    private readonly BusyPoll _poll;
    private readonly Thread _thread;
    private ulong _lastId;
    private volatile bool _isStopping;
    private bool _isWoken;

    /// <param name="busyPoll">The window of its <see cref="BusyPoll"/>.</param>
    /// <exception cref="IOException">No descriptor is left.</exception>
    /// <exception cref="OutOfMemoryException">No thread is left.</exception>
    /// <exception cref="ThreadStartException">The same.</exception>
    public EventLoop(TimeSpan busyPoll)
    {
        _poll = new BusyPoll(busyPoll);
        _thread = new Thread(Run, StackBytes) { IsBackground = true, Name = "inputs" };
        try
        {
            if (_events.IsInvalid || _wakeUp.IsInvalid || !Epoll.TryAdd(_events, _wakeUp, WakeUp))
                throw new IOException($"no descriptors are left to wait at: {Marshal.GetLastPInvokeErrorMessage()}");
            _thread.Start();
        }
        catch
        {
            Close();
            throw;
        }
    }

    /// <summary>It ends with the system.</summary>
    public static EventLoop Of(ActorSystem system) => system.WithExtension<EventLoop, Provider>();

    /// <param name="readable">
    /// Called on the loop's thread while there is something to read, or the other side has ended; never waits, and throws nothing. It is given what
    /// <see cref="Add"/> returns.
    /// </param>
    /// <returns>To be disposed of before the descriptor is; a call that is under way then may still end later. Null when the kernel takes no more.</returns>
    public IDisposable? Add(SafeHandle descriptor, Action<IDisposable> readable)
    {
        lock (_gate)
        {
            var watched = new Watched(this, ++_lastId, descriptor, readable);
            if (_isStopping || !Epoll.TryAdd(_events, descriptor, watched.Id))
                return null;
            _watched.Add(watched.Id, watched);
            return watched;
        }
    }

    /// <summary>Runs it on the loop's thread, after all that was posted before; never once the loop has stopped.</summary>
    /// <param name="action">It is short, and throws nothing.</param>
    public void Post(Action action)
    {
        _posted.Enqueue(action);
        if (Thread.CurrentThread == _thread)
            return;
        var wasWoken = Interlocked.Exchange(ref _isWoken, true);
        if (wasWoken)
            return;
        lock (_gate)
            if (!_isStopping)
                Epoll.Wake(_wakeUp);
    }

    /// <summary>Returns when its thread has ended, unless that one calls.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isStopping)
                return;
            _isStopping = true;
            Epoll.Wake(_wakeUp);
        }

        if (Thread.CurrentThread != _thread)
            _thread.Join();
        lock (_gate)
            Close();
    }

    private void Close()
    {
        _events.Dispose();
        _wakeUp.Dispose();
    }

    private void Run()
    {
        InputThread.Begin(_poll);
        TimeSlice.Shorten();
        var happened = new byte[EventsMax * Epoll.EventBytes];
        var count = 0;
        var look = () => (count = Epoll.Wait(_events, happened, EventsMax, blocks: false)) > 0;
        while (!_isStopping)
        {
            if (!_posted.IsEmpty)
                look();
            else if (!_poll.Finds(look))
                count = Epoll.Wait(_events, happened, EventsMax, blocks: true);
            for (var index = 0; index < count; index++)
                OnReadable(Epoll.IdOf(happened, index));
            InputThread.Pause();
            if (!_posted.IsEmpty)
                RunPosted();
        }
    }

    private void OnReadable(ulong id)
    {
        if (id == WakeUp)
        {
            Epoll.TakeWake(_wakeUp);
            Interlocked.Exchange(ref _isWoken, false);
        }
        else if (Find(id) is { } watched)
        {
            watched.Readable(watched);
        }
    }

    private void RunPosted()
    {
        var began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < PostedTimeMax && _posted.TryDequeue(out var action))
        {
            action();
            InputThread.Pause();
        }
    }

    private Watched? Find(ulong id)
    {
        lock (_gate)
            return _watched.GetValueOrDefault(id);
    }

    private void Forget(Watched watched)
    {
        lock (_gate)
            if (_watched.Remove(watched.Id) && !_events.IsClosed)
                Epoll.Remove(_events, watched.Descriptor);
    }

    private sealed class Watched(EventLoop owner, ulong id, SafeHandle descriptor, Action<IDisposable> readable) : IDisposable
    {
        public ulong Id => id;

        public SafeHandle Descriptor => descriptor;

        public Action<IDisposable> Readable => readable;

        public void Dispose() => owner.Forget(this);
    }

    private sealed class Provider : ExtensionIdProvider<EventLoop>
    {
        public override EventLoop CreateExtension(ExtendedActorSystem system)
        {
            var loop = new EventLoop(AgentOptions.From(system.Settings.Config).BusyPoll);
            _ = system.WhenTerminated.ContinueWith(_ => loop.Dispose(), TaskScheduler.Default);
            return loop;
        }
    }
}
