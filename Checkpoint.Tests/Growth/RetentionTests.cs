using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Caching;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Growth;

/// <summary>Which opens raise the retention of a checkpoint that exists.</summary>
public sealed class RetentionTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Forever = Timeout.InfiniteTimeSpan;

    private readonly FakeTimeProvider _clock = new();
    private readonly List<string> _raised = [];
    private FakeCheckpointService _service = null!;
    private CheckpointClient _client = null!;

    public static TheoryData<string> CreatingOpens => ["no attributes", "a limit", "only to read", "owner", "injected"];

    public async Task InitializeAsync()
    {
        _service = new(_clock);
        _client = (CheckpointClient)await _service.ConnectAsync();
        _client.Raised = _raised.Add;
    }

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Theory(DisplayName = "A checkpoint that is created without a retention outlasts a night")]
    [MemberData(nameof(CreatingOpens))]
    public async Task Default(string how)
    {
        await OpenAndCloseAsync(how);

        _clock.Advance(TimeSpan.FromDays(1));

        Assert.Equal(Forever, await RetentionAsync());
        Assert.Empty(_raised);
    }

    [Theory(DisplayName = "A creating open that names no retention raises exactly one hour, and logs that")]
    [MemberData(nameof(CreatingOpens))]
    public async Task Former_default(string how)
    {
        await CreateAsync(Hour);

        await OpenAndCloseAsync(how);

        Assert.Equal(Forever, await RetentionAsync());
        Assert.Single(_raised, text => text.Contains("because one hour was the default of 0.9", StringComparison.Ordinal));
    }

    [Theory(DisplayName = "A creating open that names no retention leaves any other as it is")]
    [MemberData(nameof(CreatingOpens))]
    public async Task Chosen(string how)
    {
        await CreateAsync(TimeSpan.FromMinutes(59));

        await OpenAndCloseAsync(how);

        Assert.Equal(TimeSpan.FromMinutes(59), await RetentionAsync());
    }

    [Fact(DisplayName = "One hour stays for OpenAsync, TryOpenAsync, and an open that names it")]
    public async Task Never_raised()
    {
        await CreateAsync(Hour);

        await _client.OpenAsync("x");
        await _client.TryOpenAsync("x");
        await CreateAsync(Hour);

        Assert.Equal(Hour, await RetentionAsync());
    }

    [Theory(DisplayName = "An open that names a longer retention raises it, with any access, and leaves no handle behind")]
    [InlineData(OpenFlags.Read)]
    [InlineData(OpenFlags.Write)]
    public async Task Named(OpenFlags access)
    {
        await CreateAsync(TimeSpan.FromMinutes(5));

        await _client.OpenOrCreateAsync("x", new() { Retention = Forever }, access);

        var details = await _client.DescribeAsync("x");
        Assert.Equal((Forever, 1), (details.Retention, details.Openers));
    }

    [Fact(DisplayName = "Of two concurrent raises the longer one stands, although the shorter one arrives last")]
    public async Task Concurrent()
    {
        var opened = await _client.OpenOrCreateAsync("x", new() { Retention = Hour });
        var late = await RetentionRaise.OpenAsync(_client, opened, CancellationToken.None);
        await CreateAsync(3 * Hour);

        await late.SetRetentionAsync(2 * Hour);

        Assert.Equal((3 * Hour, 3 * Hour), (await RetentionAsync(), (await opened.GetStatusAsync()).Attributes.Retention));
    }

    [Fact(DisplayName = "A cache is kept forever by default, also one of 0.9, but a chosen retention stays")]
    public async Task Cache()
    {
        Assert.Equal(Forever, await CacheRetentionAsync("new", null));
        await CacheRetentionAsync("old", Hour);
        Assert.Equal(Forever, await CacheRetentionAsync("old", null));
        await CacheRetentionAsync("chosen", 2 * Hour);
        Assert.Equal(2 * Hour, await CacheRetentionAsync("chosen", null));
    }

    [Fact(DisplayName = "Attributes are equal whether their retention was named or not")]
    public void Equality()
    {
        CheckpointAttributes[] same = [new(), new() { Retention = Forever }];

        Assert.Single(same.ToHashSet());
        Assert.NotEqual(same[0], same[0] with { Retention = Hour });
    }

    private async Task<TimeSpan> CacheRetentionAsync(string name, TimeSpan? named)
    {
        await using var server = new CacheServer(await _service.ConnectAsync(), name, options =>
        {
            if (named is { } retention)
                options.Retention = retention;
        });
        await server.Cache.SetAsync("key", [1], new());
        return (await _client.DescribeAsync(name)).Retention;
    }

    private async Task CreateAsync(TimeSpan retention) =>
        await (await _client.OpenOrCreateAsync("x", new() { Retention = retention })).CloseAsync();

    private async Task<TimeSpan> RetentionAsync() => (await _client.DescribeAsync("x")).Retention;

    private async Task OpenAndCloseAsync(string how)
    {
        var services = new ServiceCollection().AddSingleton<ICheckpointClient>(_client).AddCheckpoint("x");
        await using var provider = services.BuildServiceProvider();
        await using var opened = how switch
        {
            "no attributes" => await _client.OpenOrCreateAsync("x"),
            "a limit" => await _client.OpenOrCreateAsync("x", new() { MaxSections = 65_536 }),
            "only to read" => await _client.OpenOrCreateAsync("x", access: OpenFlags.Read),
            "owner" => await _client.OpenAsOwnerAsync("x", new() { MaxSections = 100_000 }),
            _ => provider.GetRequiredService<ICheckpoint>(),
        };
        await opened.TryReadSectionAsync("absent");
    }
}
