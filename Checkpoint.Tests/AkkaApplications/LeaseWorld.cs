using Akka.Coordination;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Caching;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>Real leases and the fake service on a test clock. After each step of time, it checks that no lease has two owners.</summary>
internal sealed class LeaseWorld : IAsyncDisposable
{
    private const long RestoredEpoch = 1L << 40;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SteppedClock _time = new(new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly List<Lease> _leases = [];
    private FakeCheckpointService _service;
    private long _restoredAfter = long.MaxValue;

    private LeaseWorld()
    {
        HostClock = new FaultyClock(_time);
        _service = new FakeCheckpointService(HostClock);
    }

    public FaultyClock HostClock { get; }

    /// <summary>Without xunit's synchronization context, continuations run inline, and so in a fixed order.</summary>
    public static Task RunAsync(Func<LeaseWorld, Task> test) => Task.Run(async () =>
    {
        await using var world = new LeaseWorld();
        await test(world).WaitAsync(Patience);
    });

    public ValueTask<ICheckpointClient> ConnectAsync() => _service.ConnectAsync();

    public async Task<ICheckpoint> OpenAsync() => await (await ConnectAsync()).OpenOrCreateAsync("akka-leases");

    public Node Start(double timeout = 15) => new(this, TimeSpan.FromSeconds(timeout));

    /// <summary>Starts two nodes, and lets the grace period pass.</summary>
    public (Node One, Node Other) StartTwo()
    {
        var nodes = (Start(), Start());
        Pass(15);
        return nodes;
    }

    public void Pass(double seconds)
    {
        for (var left = TimeSpan.FromSeconds(seconds); left > TimeSpan.Zero; left -= Step)
        {
            _time.Advance(Step);
            Assert.Distinct(_leases.Where(lease => lease.CheckLease()).Select(lease => lease.Settings.LeaseName), StringComparer.Ordinal);
        }
    }

    public async Task RestartWithoutStoresAsync()
    {
        await _service.DisposeAsync();
        _service = new FakeCheckpointService(HostClock);
    }

    /// <summary>As after a power cut: the last reservation is gone, and the nodes see later sequence numbers jump.</summary>
    public async Task RestoreWithoutAsync(string lease)
    {
        var checkpoint = await OpenAsync();
        await checkpoint.CommitAsync(new CheckpointTransaction().Delete($"lease/akka/{lease}").Set("cut", default));
        _restoredAfter = (await checkpoint.ReadSectionAsync("cut")).Position.Sequence;
    }

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    /// <summary>The leases of one actor system, and its link to the service.</summary>
    public sealed class Node
    {
        private readonly LeaseWorld _world;
        private readonly LeaseKeeper _keeper;
        private readonly TimeoutSettings _times;
        private Action? _underWay;

        public Node(LeaseWorld world, TimeSpan timeout)
        {
            _world = world;
            _times = new TimeoutSettings(TimeSpan.FromSeconds(2), timeout, TimeSpan.FromSeconds(5));
            Clock = new FaultyClock(world._time);
            _keeper = new LeaseKeeper(new LeaseSetup(ConnectAsync, _times, Clock, Warnings.Add) { RunBlocking = RunInline });
        }

        public FaultyClock Clock { get; }

        public List<string> Warnings { get; } = [];

        public bool IsCutOff { get; set; }

        /// <summary>The next commit cuts the node off, and is applied only just before its next write.</summary>
        public bool DelaysCommit { get; set; }

        /// <summary>Runs once, before the next call of the method with that name.</summary>
        public Dictionary<string, Action> Before { get; } = [];

        public int Calls { get; private set; }

        /// <summary>All owners have the same name, as a restarted node and its paused predecessor do.</summary>
        public Lease Lease(string name = "n", bool isOfShard = false)
        {
            var lease = new CheckpointLease(new LeaseSettings(name, "owner", _times, Akka.Configuration.Config.Empty), _keeper, isOfShard);
            _world._leases.Add(lease);
            return lease;
        }

        private static Task RunInline(Action work)
        {
            work();
            return Task.CompletedTask;
        }

        private Task<ICheckpointClient> ConnectAsync()
        {
            Send(nameof(ConnectAsync));
            var client = _world.ConnectAsync().AsTask().GetAwaiter().GetResult();
            return Task.FromResult(Interposed.On(client, (method, arguments) =>
            {
                Send(method);
                return new ValueTask<ICheckpoint?>(OpenAsync(client, method, arguments));
            }));
        }

        private async Task<ICheckpoint?> OpenAsync(ICheckpointClient client, string method, object?[] arguments)
        {
            var name = (CheckpointName)arguments[0]!;
            var access = arguments.OfType<OpenFlags>().Single();
            var real = method == nameof(client.TryOpenAsync)
                ? await client.TryOpenAsync(name, access)
                : await client.OpenOrCreateAsync(name, (CheckpointAttributes?)arguments[1], access);
            return real is null ? null : Interposed.On(real, (called, given) => Call(real, called, given));
        }

        private void Send(string method)
        {
            Calls++;
            Before.Remove(method, out var action);
            action?.Invoke();
            if (IsCutOff)
                throw new CheckpointException(AisStatus.TryAgain, "cut off");
        }

        private ValueTask<SectionContent?>? Call(ICheckpoint real, string method, object?[] arguments)
        {
            if (method is nameof(real.DisposeAsync) or "get_Incarnation")
                return null;
            Send(method);
            if (method is nameof(real.TryReadSectionAsync) or nameof(real.ReadSectionAsync))
                return new ValueTask<SectionContent?>(ReadAsync(real, (SectionId)arguments[0]!));

            Interlocked.Exchange(ref _underWay, null)?.Invoke();
            if (arguments[0] is not CheckpointTransaction transaction)
                return null;
            foreach (var (index, (id, position)) in transaction.Conditions.Index().ToList())
                transaction.Conditions[index] = (id, position is { } seen ? seen with { Sequence = seen.Sequence % RestoredEpoch } : null);
            if (!DelaysCommit)
                return null;
            (DelaysCommit, IsCutOff) = (false, true);
            _underWay = () => _ = real.TryCommitAsync(transaction).AsTask();
            throw new CheckpointException(AisStatus.Timeout, "cut off");
        }

        private async Task<SectionContent?> ReadAsync(ICheckpoint real, SectionId id)
        {
            var found = await real.TryReadSectionAsync(id);
            return found?.Position.Sequence > _world._restoredAfter
                ? found with { Position = found.Position with { Sequence = found.Position.Sequence + RestoredEpoch } }
                : found;
        }
    }

    /// <summary>A machine's clock. Its wall time can be wrong, and its timers wait while the process is paused.</summary>
    public sealed class FaultyClock(TimeProvider time) : TimeProvider
    {
        private readonly Queue<Action> _due = [];

        public TimeSpan Offset { get; set; }

        public bool IsPaused { get; private set; }

        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() => time.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => time.GetUtcNow() + Offset;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateTimer(_ => Fire(() => callback(state)), null, dueTime, period);

        public void Pause() => IsPaused = true;

        public void Resume()
        {
            IsPaused = false;
            while (_due.Count > 0)
                _due.Dequeue()();
        }

        private void Fire(Action callback)
        {
            if (IsPaused)
                _due.Enqueue(callback);
            else
                callback();
        }
    }
}
