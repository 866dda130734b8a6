using System.Collections.Concurrent;
using System.Net;
using Checkpoint.Client;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Processes;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;

namespace Checkpoint.Tests.Host.Http;

/// <summary>The live page of three real hosts in a real browser. Pictures of it are kept beside the hosts' logs.</summary>
[Trait("Category", "Release")]
public sealed class ClusterPageSpecs
{
    private const string At = "metrics and probes are at ";

    [Fact(DisplayName = "The live page shows the cluster, and with the secret its content, by keyboard and for all eyes; it goes on elsewhere when its host is killed")]
    public async Task Outlives_its_host()
    {
        await using var cluster = HostCluster.Of(3);
        cluster.Settings.Add("checkpoint.http.endpoint=0");
        var hosts = await cluster.StartAllAsync();
        var origins = await Task.WhenAll(hosts.Select(async host => (await host.LineAsync("line about its endpoint", line => line.Contains(At, StringComparison.Ordinal))).Split(At)[1]));
        await using var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = cluster.SocketPath(2) });
        await using var calls = await client.OpenOrCreateAsync("safCkpt=calls");
        await using var odd = await client.OpenOrCreateAsync($"safCkpt=z<b>{new string('w', 120)}");
        for (var number = 0; number < 120; number++)
            await calls.CreateSectionAsync($"call-{number}", (byte[])[.. "Alice"u8, .. new byte[251], .. "behind"u8]);

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = SessionServerSpecs.Chromium() });
        var page = await browser.NewPageAsync();
        page.SetDefaultTimeout((float)HostUnderTest.Patience.TotalMilliseconds);
        var (faults, asked, secret) = (new ConcurrentQueue<string>(), new ConcurrentQueue<string>(), File.ReadAllText(TestSecret.File).Trim());
        page.PageError += (_, fault) => faults.Enqueue(fault);
        page.Request += (_, request) => asked.Enqueue(request.Url);
        await page.GotoAsync(origins[0]);
        for (var node = 1; node <= 3; node++)
            await ShowsAsync(page, "#nodes", $"node{node} serving");
        await page.Locator("#mesh path.up").Nth(2).WaitForAsync(new() { State = WaitForSelectorState.Attached });
        await UnlockAsync(page, secret);
        await BrowseAsync(page);
        await RefusesAsync(origins[1], (await hosts[1].ReadyAsync())["uid"], calls.Incarnation);

        hosts[0].Kill();
        await calls.OverwriteAsync("call-77", "Bob"u8.ToArray());
        await ShowsAsync(page, "#events", "Switched to node");
        await ShowsAsync(page, "#nodes", "node1 missing");
        await ShowsAsync(page, "#time-line", "without node1: decided after");
        await ShowsAsync(page, "#changes", "call-77: changed");
        await ShowsAsync(page, "#dump.text", "Bob");
        await EnterAsync(page, "#as-hex");
        await ShowsAsync(page, "#dump", "42 6f 62");
        await ShowsAsync(page, "#word", "Degraded");
        await ShowsAsync(page, "#why", "Missing: node1.");
        await ShowsAsync(page, "#host", "node");
        await ShowsAsync(page, "#peers", "node");
        await ShowsAsync(page, "#hosts", "2 up, 1 missing");
        await LooksRightAsync(page, "open");
        await LargeAsync(page, client);

        Assert.Empty(faults);
        Assert.All(asked, address => Assert.Contains(new Uri(address).GetLeftPart(UriPartial.Authority), origins));
        Assert.DoesNotContain(asked, address => address.Contains(secret, StringComparison.Ordinal));
    }

    private static async Task UnlockAsync(IPage page, string secret)
    {
        await ShowsAsync(page, "#refusal", "need the secret in");
        await EnterAsync(page, "#secret", new string('0', secret.Length));
        await ShowsAsync(page, "#refusal", "That is not this host's secret");
        Assert.DoesNotContain("safCkpt", await page.ContentAsync(), StringComparison.Ordinal);
        await LooksRightAsync(page, "locked");
        await EnterAsync(page, "#secret", secret);
    }

    private static async Task BrowseAsync(IPage page)
    {
        await ShowsAsync(page, "#checkpoint-rows", "safCkpt=z<b>w");
        await EnterAsync(page, "button:text-is('safCkpt=calls')");
        await ShowsAsync(page, "#section-count", "The first 100 of 120 sections.");
        await EnterAsync(page, "#section-filter", "-7");
        await ShowsAsync(page, "#section-count", "11 sections.");
        await EnterAsync(page, "button:text-is('call-77')");
        await ShowsAsync(page, "#dump", "000000 41 6c 69 63 65 00");
        await EnterAsync(page, "#later");
        await ShowsAsync(page, "#dump", "000100 62 65 68 69 6e 64 behind");
    }

    /// <summary>A large checkpoint is listed when somebody asks, and one that is gone leaves the page.</summary>
    private static async Task LargeAsync(IPage page, CheckpointClient client)
    {
        await using (var large = await client.OpenOrCreateAsync("safCkpt=large", new CheckpointAttributes { MaxSections = 3000 }))
        {
            await Parallel.ForAsync(0, 2001, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (number, _) => await large.CreateSectionAsync($"s{number}", new byte[1]));
            await ShowsAsync(page, "#checkpoint-rows", "2,001");
            await page.ClickAsync("button:text-is('safCkpt=large')");
            await ShowsAsync(page, "#section-count", "of 2,001 sections");
            foreach (var count in (string[])["2,002", "2,003"]) // A whole round lies between the two.
            {
                await large.CreateSectionAsync(count, new byte[1]);
                await ShowsAsync(page, "#checkpoint-rows", count);
            }

            Assert.Equal("The first 100 of 2,001 sections.", await page.TextContentAsync("#section-count"));
            await page.ClickAsync("#look-again");
            await ShowsAsync(page, "#section-count", "of 2,003 sections");
            await client.UnlinkAsync("safCkpt=large");
        }

        await ShowsAsync(page, "#checkpoint-count", "2 checkpoints.");
        await page.ClickAsync("#look-again");
        await ShowsAsync(page, "#changes", "The checkpoint is gone.");
        Assert.True(await page.IsHiddenAsync("#sections-part"));
    }

    private static async Task RefusesAsync(string origin, string uid, IncarnationId calls)
    {
        using var http = new HttpClient { BaseAddress = new Uri(origin) };
        var proof = ContentGuardTests.ProofOf(TestSecret.File, $"P {http.BaseAddress.Authority} {uid}");
        Assert.DoesNotContain("safCkpt", await http.GetStringAsync("/cluster"), StringComparison.Ordinal);
        foreach (var what in (string[])["checkpoints", "sections", "bytes", "changes", "key", "refusals", "alarms"])
            await IsAsync(HttpStatusCode.Unauthorized, $"/content/{what}?checkpoint={calls}");
        await IsAsync(HttpStatusCode.BadRequest, $"/content/bytes?checkpoint={calls}&offset=-1&proof={proof}");
        await IsAsync(HttpStatusCode.BadRequest, $"/content/key?checkpoint={calls}&first=-1&proof={proof}");
        await IsAsync(HttpStatusCode.NotFound, $"/content/key?checkpoint={calls}&section=00&proof={proof}");
        await IsAsync(HttpStatusCode.NotFound, $"/content/bytes?checkpoint={calls}&section=00&proof={proof}");
        await IsAsync(HttpStatusCode.NotFound, $"/content/changes?checkpoint={Guid.NewGuid()}&proof={proof}");
        await IsAsync(HttpStatusCode.OK, $"/content/sections?checkpoint={calls}&filter=nothing&proof={proof}");
        http.DefaultRequestHeaders.Add("Origin", "http://127.0.0.1:1");
        await IsAsync(HttpStatusCode.Forbidden, $"/content/checkpoints?proof={proof}");
        await IsAsync(HttpStatusCode.OK, "/metrics");

        async Task IsAsync(HttpStatusCode code, string path)
        {
            using var answer = await http.GetAsync(path);
            Assert.Equal((path, code, false), (path, answer.StatusCode, answer.Headers.Contains("Access-Control-Allow-Origin")));
        }
    }

    /// <summary>Light and dark, narrow and wide: nothing overflows, and axe-core finds nothing; its rule of contrast asks for 4.5.</summary>
    internal static async Task LooksRightAsync(IPage page, string name)
    {
        foreach (var (scheme, width) in new[] { (ColorScheme.Light, 360), (ColorScheme.Dark, 360), (ColorScheme.Dark, 1280), (ColorScheme.Light, 1280) })
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            await page.SetViewportSizeAsync(width, 800);
            if (RunningTests.LogDirectory is { } logs)
                await page.ScreenshotAsync(new() { Path = Path.Combine(logs, $"page-{name}-{scheme}-{width}.png"), FullPage = true });
            Assert.Equal(width, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
            var judged = await page.RunAxe();
            Assert.True(judged.Violations.Length == 0, $"{scheme}, {width}: {string.Join('\n', judged.Violations.SelectMany(rule => rule.Nodes.Select(node => $"{rule.Id} {node.Html}")))}");
            Assert.Contains(judged.Passes, rule => rule.Id == "color-contrast");
        }
    }

    /// <summary>Goes there by the Tab key, types, and presses Enter.</summary>
    private static async Task EnterAsync(IPage page, string selector, string text = "")
    {
        await page.Locator(selector).WaitForAsync();
        for (var presses = 0; !await page.Locator(selector).EvaluateAsync<bool>("node => node === document.activeElement"); presses++)
        {
            Assert.True(presses < 50, $"the Tab key does not lead to {selector}");
            await page.Keyboard.PressAsync("Tab");
        }

        await page.Keyboard.TypeAsync(text);
        await page.Keyboard.PressAsync("Enter");
    }

    internal static Task ShowsAsync(IPage page, string selector, string text) => page.Locator(selector, new() { HasText = text }).WaitForAsync();
}
