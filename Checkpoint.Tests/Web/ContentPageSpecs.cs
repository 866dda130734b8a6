using Checkpoint.Client;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Redis;
using Microsoft.Playwright;

namespace Checkpoint.Tests.Host.Http;

/// <summary>An operator finds and reads the content of one real host in a real browser.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Browser")]
public sealed class ContentPageSpecs : IAsyncLifetime
{
    private readonly RedisCluster _cluster = new(1);
    private readonly int _port = HostCluster.FreePorts(1)[0];

    private string Address => $"http://127.0.0.1:{_port}/";

    private static string PageKey => ContentGuardTests.ProofOf(TestSecret.File, "K live page");

    public Task InitializeAsync()
    {
        _cluster.Hosts.Level = [];
        return StartAsync();
    }

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact(DisplayName = "A reload keeps the chosen key, Back leads to the one before, and the browser keeps no secret")]
    public async Task Reload_and_back()
    {
        await SayAsync("SET first Alice; SET second Bob");
        await using var open = await UnlockedAsync("zero", "first");
        await open.ShowsAsync("#dump", "Alice");
        await open.ChooseAsync("second");
        await open.ShowsAsync("#dump", "Bob");

        await open.Page.ReloadAsync();
        await open.ShowsAsync("#dump", "Bob");
        await open.Page.GoBackAsync();
        await open.ShowsAsync("#dump", "Alice");
        await open.ShowsAsync("#section-rows [aria-pressed=true]", "first");
        await open.Page.GoForwardAsync();
        await open.ShowsAsync("#dump", "Bob");

        Assert.Equal(Address, open.Page.Url);
        var lasting = await open.Page.EvaluateAsync<string>("JSON.stringify([history.state, localStorage, document.cookie])");
        Assert.DoesNotContain(OpenPage.Secret, lasting, StringComparison.Ordinal);
        Assert.DoesNotContain(PageKey, lasting, StringComparison.Ordinal);
        Assert.Equal([PageKey], await open.Page.EvaluateAsync<string[]>("Object.values(sessionStorage)"));
    }

    [Fact(DisplayName = "The printed link opens a locked page, in the address bar and in the field, and leaves the address")]
    public async Task Link()
    {
        var link = $"{Address}#key={PageKey}";
        await using var open = await OpenPage.AtAsync(Address);
        await open.Page.Locator("#lock").WaitForAsync();
        await open.Page.GotoAsync(link);
        await open.Page.Locator("#browser").WaitForAsync();
        Assert.Equal(Address, await open.Page.EvaluateAsync<string>("location.href"));

        foreach (var text in (string[])[link, PageKey])
        {
            await open.Page.EvaluateAsync("sessionStorage.clear()");
            await open.Page.ReloadAsync();
            await open.UnlockAsync(text);
        }
    }

    [Fact(DisplayName = "The content stays open while its host restarts, and the secret is never called wrong")]
    public async Task Restart()
    {
        await SayAsync("SET first Alice");
        await using var open = await UnlockedAsync("zero", "first");
        await open.ShowsAsync("#dump", "Alice");
        await open.RecordAsync("#refusal");

        // The page keeps the report of the old run, so it is sure to send a proof that the new run refuses.
        var old = await (await open.Page.APIRequest.GetAsync($"{Address}cluster")).TextAsync();
        await open.Page.RouteAsync("**/cluster?all=true", route => route.FulfillAsync(new() { Body = old }));
        _cluster.Hosts.Started[0].Term();
        await _cluster.Hosts.Started[0].ExitCodeAsync();
        var refused = open.Page.WaitForResponseAsync(response => response.Status == 401);
        await StartAsync();
        await refused;
        await open.Page.UnrouteAllAsync();
        await SayAsync("SET first Bob");

        await open.ShowsAsync("#dump:visible", "Bob");
        Assert.DoesNotContain(await open.RecordedAsync(), texts => texts[0].Contains("secret", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "The page locks when another host answers at its address")]
    public async Task Another_host()
    {
        await using var open = await UnlockedAsync();
        var report = await (await open.Page.APIRequest.GetAsync($"{Address}cluster")).TextAsync();
        var another = report.Replace(_cluster.Hosts.AddressOf(0), "127.0.0.1:1", StringComparison.Ordinal);

        await open.Page.RouteAsync("**/cluster?all=true", route => route.FulfillAsync(new() { Body = another }));

        await open.Page.Locator("#lock").WaitForAsync();
        Assert.Equal(0, await open.Page.EvaluateAsync<int>("sessionStorage.length"));
    }

    [Fact(DisplayName = "Among 5,000 keys, the one that was clicked last is highlighted, and its content is in view")]
    public async Task Highlight()
    {
        await FillAsync();
        await using var open = await UnlockedAsync("zero", "s");
        await open.ShowsAsync("#dump", "exact");
        await open.Page.Locator("#section-rows").EvaluateAsync("rows => rows.parentElement.parentElement.scrollIntoView(false)");

        await open.ChooseAsync("session:1");

        await open.ShowsAsync("#dump", "of session:1");
        Assert.Equal(["session:1"], await open.Page.Locator("#section-rows [aria-pressed=true]").AllTextContentsAsync());
        await Assertions.Expect(open.Page.Locator("#dump")).ToBeInViewportAsync(new() { Ratio = 1 });
        await open.KeepPictureAsync("chosen");
    }

    [Fact(DisplayName = "Among 5,000 keys, the exact match comes first, a pattern works, and the list has further pages")]
    public async Task Search()
    {
        await FillAsync();
        await SayAsync(string.Join("; ", Enumerable.Range(0, 100).Select(number => $"SET as{number} v")));
        await using var open = await UnlockedAsync("zero");

        await open.Page.FillAsync("#section-filter", "s");
        await open.Page.Locator("#section-rows tr:first-child button:text-is('s')").WaitForAsync();
        await open.Page.FillAsync("#section-filter", "user:*");
        await open.ShowsAsync("#section-count", "The first 100 of 150 sections.");
        await open.Page.ClickAsync("#section-next");
        await open.ShowsAsync("#section-count", "101 to 150 of 150 sections.");
        Assert.True(await open.Page.IsDisabledAsync("#section-next"));
        await open.Page.ReloadAsync();
        await open.ShowsAsync("#section-count", "101 to 150 of 150 sections.");
        await ClusterPageSpecs.LooksRightAsync(open.Page, "search");
        await open.Page.ClickAsync("#section-previous");
        await open.ShowsAsync("#section-count", "The first 100 of 150 sections.");
    }

    [Fact(DisplayName = "A section shows when it expires, and a deleted checkpoint is called gone")]
    public async Task Expiration_and_deletion()
    {
        var options = new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = _cluster.Hosts.SocketPath(0) };
        await using var client = await CheckpointClient.ConnectAsync(options);
        await using var calls = await client.OpenOrCreateAsync("calls");
        await calls.CreateSectionAsync("lasting", "a"u8.ToArray());
        await calls.CreateSectionAsync("passing", "b"u8.ToArray());
        await calls.SetExpirationAsync("passing", new DateTimeOffset(2099, 6, 15, 12, 0, 0, TimeSpan.Zero));
        await using var open = await UnlockedAsync("calls", "lasting");
        await open.ShowsAsync("#key-facts", "never");
        await open.ChooseAsync("passing");
        await open.ShowsAsync("#key-facts", "2099-06-1");
        await open.RecordAsync("#refusal");

        await client.UnlinkAsync("calls");
        await calls.DisposeAsync();

        await open.ShowsAsync("#changes", "The checkpoint is gone.");
        var refusals = (await open.RecordedAsync()).Select(texts => texts[0]).Where(text => text.Length > 0).ToList();
        Assert.Contains("The checkpoint is gone.", refusals);
        Assert.DoesNotContain(refusals, text => text.Contains("incarnation", StringComparison.Ordinal));
    }

    private Task<HostUnderTest> StartAsync() => _cluster.StartAsync(0, $"checkpoint.http.endpoint={_port}");

    private async Task SayAsync(string commands)
    {
        using var client = await _cluster.ConnectAsync();
        Assert.DoesNotContain("ERR", await client.SayAsync(commands), StringComparison.Ordinal);
    }

    private async Task FillAsync()
    {
        var keys = Enumerable.Range(0, 5000).Select(number => number < 4850 ? $"session:{number}" : $"user:{number}");
        using var client = await _cluster.ConnectAsync();
        foreach (var some in keys.Chunk(500))
            await client.PipelineAsync([.. some.Select(key => (string[])["SET", key, $"of {key}"])]);
        await client.SayAsync("SET s exact");
    }

    private async Task<OpenPage> UnlockedAsync(params string[] choices)
    {
        var open = await OpenPage.AtAsync(Address);
        await open.UnlockAsync(OpenPage.Secret);
        foreach (var name in choices)
            await open.ChooseAsync(name);
        return open;
    }
}
