using Akka.Coordination;
using Checkpoint.Caching;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.AkkaApplications;
using Checkpoint.Tests.Caching;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Testing;

/// <summary>Clients that an application has wrapped or replaced.</summary>
public sealed class WrappedClientTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new();
    private readonly FakeCheckpointService _service;
    private ICheckpointClient _own = null!;

    public WrappedClientTests() => _service = new(_clock);

    public static TheoryData<string> Wrappers => ["decorator", "proxy", "both"];

    public async Task InitializeAsync() => _own = await _service.ConnectAsync();

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Theory(DisplayName = "Elections, stale reads, the membership and the owner's clock work through a wrapper")]
    [MemberData(nameof(Wrappers))]
    public async Task Extensions(string wrapper)
    {
        var client = Wrap(wrapper);
        await using var calls = await client.OpenAsOwnerAsync("calls");
        await calls.SetAsync("alice", new byte[] { 7 });

        Assert.True(await client.RunAsActiveAsync("reports", (fencing, _) => Task.FromResult(fencing > 0)));
        Assert.Equal([7], (await client.ReadStaleAsync("calls", "alice")).Data.ToArray());
        Assert.Single(await client.GetMembersAsync());
        await using var changes = client.MembershipChangesAsync().GetAsyncEnumerator();
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal(_clock.GetUtcNow(), OwnerRaise.ClockOf(client).GetUtcNow());
    }

    [Theory(DisplayName = "Replicated state and copies work through a wrapper")]
    [MemberData(nameof(Wrappers))]
    public async Task Replicated_state(string wrapper)
    {
        var client = Wrap(wrapper);
        var codec = new SectionCodec<byte[]>(value => value, bytes => bytes.ToArray());

        await client.RunReplicatedAsync("calls", codec, (state, _) => state.SetAsync("alice", [7])).WaitAsync(AkkaNode.Patience);
        await using var copy = await client.OpenCopyAsync("calls", codec);
        await copy.CatchUpAsync().WaitAsync(AkkaNode.Patience);

        Assert.Equal([7], copy.Get("alice")!);
    }

    [Theory(DisplayName = "Akka's lease works through a wrapper")]
    [MemberData(nameof(Wrappers))]
    public async Task Akka_lease(string wrapper)
    {
        await using var node = await AkkaNode.StartAsync(Wrap(wrapper));

        Assert.True(await LeaseOf(node).Acquire().WaitAsync(AkkaNode.Patience));
    }

    [Fact(DisplayName = "The cache learns the hosts' memory through a wrapper")]
    [Trait("Category", "Long")]
    public async Task Cache()
    {
        await using var cluster = await TestCluster.StartAsync(1, "checkpoint.replication.memory-max = 64 MiB");
        await using var client = await CheckpointClient.ConnectAsync(cluster.Hosts[0].ConnectionString);

        var memory = await new CacheCensus(new Decorator(client), log: null!).ReadMemoryAsync();

        Assert.Equal(64 << 20, memory?.MaxBytes);
    }

    [Theory(DisplayName = "The health checks judge the client that replaces the registered one")]
    [MemberData(nameof(Wrappers))]
    public async Task Health(string wrapper)
    {
        Assert.Equal(HealthStatus.Healthy, await HealthOfAsync(Wrap(wrapper)));
        await _own.DisposeAsync();
        Assert.Equal(HealthStatus.Unhealthy, await HealthOfAsync(Wrap(wrapper)));
    }

    [Theory(DisplayName = "The health of a mock is its status")]
    [InlineData(ConnectionStatus.Connected, HealthStatus.Healthy)]
    [InlineData(ConnectionStatus.Joining, HealthStatus.Degraded)]
    [InlineData(ConnectionStatus.Closed, HealthStatus.Unhealthy)]
    public async Task Health_of_a_mock(ConnectionStatus status, HealthStatus expected) =>
        Assert.Equal(expected, await HealthOfAsync(Mock(() => status)));

    [Fact(DisplayName = "What needs a session tells a mock so, whether that is strict or not, and never guesses one of two clients")]
    public async Task No_session()
    {
        var second = await _service.ConnectAsync();
        ICheckpointClient[] clients =
        [
            Mock(() => ConnectionStatus.Connected),
            Mock(() => throw new NotImplementedException()),
            Mock(() => _own.Status == ConnectionStatus.Connected ? second.Status : ConnectionStatus.Joining),
        ];

        foreach (var client in clients)
        {
            var refused = await Assert.ThrowsAsync<ArgumentException>(() => client.RunAsActiveAsync("a", (_, _) => Task.CompletedTask));
            Assert.Matches("^RunAsActiveAsync needs a session, .* Checkpoint.Testing", refused.Message);
        }
    }

    private static ICheckpointClient Mock(Func<ConnectionStatus> status) =>
        Interposed.On<ICheckpointClient>(null!, (member, _) => member == "get_Status" ? status() : "mock");

    private static Lease LeaseOf(AkkaNode node) =>
        LeaseProvider.Get(node.System).GetLease("singleton", "akka.coordination.lease.checkpoint", "owner");

    private static async Task<HealthStatus> HealthOfAsync(ICheckpointClient client)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.AddCheckpointClient(options => options with { SocketPath = Path.Combine(AppContext.BaseDirectory, "absent") });
        builder.Services.AddSingleton(client).AddHealthChecks().AddCheckpointClient();
        using var application = builder.Build();
        return (await application.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status;
    }

    private ICheckpointClient Wrap(string wrapper) => wrapper switch
    {
        "decorator" => new Decorator(_own),
        "proxy" => Interposed.On(_own, (_, _) => null),
        _ => new Decorator(Wrap("proxy")),
    };

    /// <summary>It forwards the members that the interface has in 0.9.</summary>
    private sealed class Decorator(ICheckpointClient inner) : ICheckpointClient
    {
        public event EventHandler<ConnectionChangedEventArgs>? ConnectionChanged
        {
            add => inner.ConnectionChanged += value;
            remove => inner.ConnectionChanged -= value;
        }

        public ConnectionStatus Status => inner.Status;

        public string HostName => inner.HostName;

        public ValueTask<ICheckpoint> OpenOrCreateAsync(
            CheckpointName name, CheckpointAttributes? attributes, OpenFlags access, CancellationToken cancel) =>
            inner.OpenOrCreateAsync(name, attributes, access, cancel);

        public ValueTask<ICheckpoint> OpenAsync(CheckpointName name, OpenFlags access, CancellationToken cancel) =>
            inner.OpenAsync(name, access, cancel);

        public ValueTask<ICheckpoint?> TryOpenAsync(CheckpointName name, OpenFlags access, CancellationToken cancel) =>
            inner.TryOpenAsync(name, access, cancel);

        public ValueTask UnlinkAsync(CheckpointName name, CancellationToken cancel) => inner.UnlinkAsync(name, cancel);

        public ValueTask<IReadOnlyList<CheckpointInfo>> ListAsync(CancellationToken cancel) => inner.ListAsync(cancel);

        public ValueTask<CheckpointDetails> DescribeAsync(CheckpointName name, CancellationToken cancel) =>
            inner.DescribeAsync(name, cancel);

        public ValueTask DrainAsync(string node, TimeSpan? timeout, CancellationToken cancel) => inner.DrainAsync(node, timeout, cancel);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
