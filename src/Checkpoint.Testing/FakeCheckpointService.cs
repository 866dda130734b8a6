using Checkpoint.Actors.Sessions;
using Checkpoint.Client;
using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>
/// The Checkpoint Service in the memory of a unit test: no host, no socket, no thread, and no time but that of the test's clock. It is no second implementation: the
/// client, its session, the life of a checkpoint and the order of its updates are the service's own code, driven by whoever calls. So it answers, refuses, expires and
/// tells as three hosts do, at once and in the calling thread. What only several hosts can show, like the death of one, it cannot.
/// <code>
/// var clock = new FakeTimeProvider();
/// await using var service = new FakeCheckpointService(clock);
/// await using var client = await service.ConnectAsync();
/// </code>
/// </summary>
public sealed class FakeCheckpointService : IAsyncDisposable
{
    /// <summary>Retentions and expirations are looked at with each call, and while nobody calls so often.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    private readonly ClockCopy? _copy;
    private readonly SteadyClock _clock;
    private readonly FakeHost _host;
    private readonly FakeNames _names;
    private readonly Lock _gate = new();
    private readonly List<FakeSession> _sessions = [];
    private readonly ITimer _timer;
    private long _lookedAt = long.MinValue;
    private int _wanted;
    private volatile bool _isDisposed;

    /// <param name="clock">By which calls, retentions and expirations go, for example a <c>FakeTimeProvider</c>; null is the system's.</param>
    public FakeCheckpointService(TimeProvider? clock = null)
    {
        _copy = ClockCopy.Of(clock);
        _clock = new SteadyClock(_copy?.Clock ?? clock ?? TimeProvider.System);
        _host = new FakeHost(_clock);
        _names = new FakeNames(_host);
        Leases = new FakeLeases(_clock, countsJumps: clock is not null && clock != TimeProvider.System);
        _timer = _clock.CreateTimer(_ => OnTick(), null, LookInterval, LookInterval);
    }

    internal FakeLeases Leases { get; }

    internal PlannedTimeouts Timeouts { get; } = new();

    /// <summary>Another application that uses the service. Disposing of it is its end: what it had open is closed, what it owned is gone.</summary>
    /// <param name="name">As <see cref="CheckpointClientOptions.ClientName"/>.</param>
    /// <returns>A real client, which has this service for its only host.</returns>
    /// <exception cref="ObjectDisposedException">The service was disposed of.</exception>
    public async ValueTask<ICheckpointClient> ConnectAsync(string name = "test")
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var options = new CheckpointClientOptions
        {
            Transport = ClientTransport.Socket, ClientName = name, Clock = _clock, SilenceMax = Timeout.InfiniteTimeSpan,
        };
        var client = CheckpointClient.Of(options, Join, OnConnectionChanged);
        await client.SettlesAsync().ConfigureAwait(false);
        return client;
    }

    /// <summary>
    /// Lets the next write to a checkpoint end in TIMEOUT at once, as when a host dies during it. A write is any call of any client that
    /// changes sections. Each call of this method plans one more timeout.
    /// </summary>
    /// <param name="name">The checkpoint, which need not exist yet.</param>
    /// <param name="isApplied">True: the service executes the write, and its answer is lost. False: the write is lost.</param>
    public void TimeOutNextWrite(CheckpointName name, bool isApplied)
    {
        ArgumentNullException.ThrowIfNull(name);
        Timeouts.Add(name, isApplied);
    }

    /// <summary>Ends the service and every client that is still there.</summary>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _timer.DisposeAsync().ConfigureAwait(false);
        foreach (var session in Sessions())
            session.Break("the service has ended");
        _copy?.Dispose();
    }

    /// <summary>
    /// Does all that there is to do. One thread at a time is at it: whoever comes meanwhile, or from within, leaves his wish to it.
    /// </summary>
    internal void Run()
    {
        if (Interlocked.Increment(ref _wanted) > 1)
            return;
        try
        {
            for (var seen = 1; seen > 0; seen = Interlocked.Add(ref _wanted, -seen))
            {
                seen = Volatile.Read(ref _wanted);
                RunOnce();
            }
        }
        catch
        {
            Volatile.Write(ref _wanted, 0); // The next caller hears of it too, instead of waiting for ever.
            throw;
        }
    }

    private void OnTick()
    {
        Leases.Look();
        Run();
    }

    private void RunOnce()
    {
        if (_host.Now > _lookedAt)
            Look();
        foreach (var session in Sessions())
            session.Hear();
        foreach (var session in Sessions())
            session.Tell();
    }

    private void Join(Client.Connection.ClientConnection connection)
    {
        var session = new FakeSession(this, _host, _names, connection);
        lock (_gate)
            _sessions.Add(session);
        session.Join();
    }

    internal void Forget(FakeSession session)
    {
        lock (_gate)
            _sessions.Remove(session);
    }

    /// <summary>A client that ends has said so under its own lock, and waits until this has heard it.</summary>
    private void OnConnectionChanged(object? client, ConnectionChangedEventArgs changed)
    {
        if (changed.Status == ConnectionStatus.Closed)
            Run();
    }

    private void Look()
    {
        _lookedAt = _host.Now;
        _names.Look();
        _host.Look();
        foreach (var session in Sessions())
            session.Look();
    }

    private FakeSession[] Sessions()
    {
        lock (_gate)
            return [.. _sessions];
    }
}
