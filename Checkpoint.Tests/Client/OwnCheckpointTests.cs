using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Checkpoint.Tests.Client;

/// <summary>What <c>AddCheckpoint</c> registers.</summary>
public sealed class OwnCheckpointTests : IAsyncLifetime
{
    private readonly FakeCheckpointService _service = new();
    private ICheckpointClient _client = null!;

    public async Task InitializeAsync() => _client = await _service.ConnectAsync();

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Fact(DisplayName = "Its first call opens it, and creates it where it is new; a keyed one is another checkpoint")]
    public async Task Opened_by_the_first_call()
    {
        await using var services = Services(_client, services => services.AddKeyedCheckpoint("orders", "safCkpt=orders"));
        var baskets = services.GetRequiredService<ICheckpoint>();
        Assert.Contains("the first call opens it", Assert.Throws<InvalidOperationException>(() => baskets.Attributes).Message, StringComparison.Ordinal);
        Assert.Null(await _client.TryOpenAsync("safCkpt=baskets"));

        await baskets.SetAsync("alice", "tea"u8.ToArray());
        await services.GetRequiredKeyedService<ICheckpoint>("orders").SetAsync("7", default);

        Assert.Equal(65_536, baskets.Attributes.MaxSections);
        await using var other = await _client.OpenAsync("safCkpt=baskets");
        Assert.Equal((other.Incarnation, 1), (baskets.Incarnation, (await other.GetStatusAsync()).SectionCount));
    }

    [Fact(DisplayName = "An attempt to open that fails is not kept, and a checkpoint that went with its last host is made anew")]
    public async Task Opened_again()
    {
        var refusals = new Queue<AisStatus>([AisStatus.TryAgain, AisStatus.Ok, AisStatus.Ok]);
        var isGone = true;
        var client = Interposed.On(_client, (method, _) => method == nameof(ICheckpointClient.OpenOrCreateAsync) && refusals.Dequeue() is var status && status != AisStatus.Ok
            ? throw new CheckpointException(status, "a test")
            : null);
        await using var services = Services(Interposed.On(client, (method, _) => method == nameof(ICheckpointClient.OpenOrCreateAsync) ? OpenAsync() : null));
        var baskets = services.GetRequiredService<ICheckpoint>();

        Assert.Equal(AisStatus.TryAgain, (await Assert.ThrowsAsync<CheckpointException>(() => baskets.SetAsync("x", new byte[1]).AsTask())).Status);
        await baskets.SetAsync("x", new byte[1]);

        Assert.Equal((false, 0), (isGone, refusals.Count));
        Assert.Single((await baskets.ReadAsync("x")).ToArray());

        async ValueTask<ICheckpoint> OpenAsync() => Interposed.On(await client.OpenOrCreateAsync("safCkpt=baskets"), (method, _) =>
        {
            if (method != nameof(ICheckpoint.SetAsync) || !isGone)
                return null;
            isGone = false;
            throw new CheckpointException(AisStatus.BadHandle, "a test");
        });
    }

    [Fact(DisplayName = "Each of its calls is the checkpoint's own: the scripts of the service's contract end as they do without it")]
    public async Task Passes_on()
    {
        var other = await _service.ConnectAsync("b");
        var ran = 0;
        foreach (var script in ServiceScripts.All.Select(row => (string)row[1]).Where(script => !script.Contains("open", StringComparison.Ordinal) && !script.Contains("close", StringComparison.Ordinal)))
        {
            var name = $"safCkpt=own-{++ran}";
            await using var services = Services(_client, services => services.AddKeyedCheckpoint("own", name));
            var own = services.GetRequiredKeyedService<ICheckpoint>("own");
            await own.SetRetentionAsync(TimeSpan.FromHours(1)); // The scripts create theirs with that.
            await using var calls = new ServiceCalls(
                Interposed.On(_client, (method, _) => method == nameof(ICheckpointClient.OpenOrCreateAsync) ? new ValueTask<ICheckpoint>(own) : null), other, name);
            var (expected, actual) = await calls.RunAsync($"a open;b open-existing;{script}");
            Assert.Equal(expected, actual);
        }

        Assert.True(ran > 50, $"{ran} scripts");
    }

    [Fact(DisplayName = "It writes vectors, tells changes and owns ephemeral sections; a call after its close opens it again")]
    public async Task Changes_and_close()
    {
        await using var services = Services(_client);
        var baskets = services.GetRequiredService<ICheckpoint>();
        Assert.Equal("alice", await baskets.CreateEphemeralSectionAsync("alice"));
        Assert.False(await baskets.TryCreateEphemeralSectionAsync("alice"));
        Assert.False(await baskets.TryCommitAsync(new CheckpointTransaction().IfAbsent("alice")));
        await baskets.CommitAsync(new CheckpointTransaction().IfAbsent("bob"));
        await using var otherClient = await _service.ConnectAsync();
        await using var other = await otherClient.OpenAsync(baskets.Name);
        SectionPosition before;
        await using (var changes = await baskets.ChangesAsync())
            before = changes.Position;

        await other.SetAsync("bob", "tea"u8.ToArray());
        await using (var changes = await baskets.ChangesAsync(before))
        await using (var reader = changes.GetAsyncEnumerator())
            Assert.Equal((true, "bob"), (await reader.MoveNextAsync(), reader.Current.Section.ToString()));
        await baskets.WriteAsync([new("bob", 0, "s"u8.ToArray()), new("bob", 3, "l"u8.ToArray())]);
        await baskets.CloseAsync();

        Assert.Equal(1, (await _client.DescribeAsync(baskets.Name)).Openers);
        Assert.Equal("seal"u8.ToArray(), (await baskets.ReadAsync("bob")).ToArray());
    }

    private static ServiceProvider Services(ICheckpointClient client, Action<IServiceCollection>? more = null)
    {
        var services = new ServiceCollection().AddSingleton(client).AddCheckpoint("safCkpt=baskets", new() { Retention = Timeout.InfiniteTimeSpan });
        more?.Invoke(services);
        return services.BuildServiceProvider();
    }
}
