using System.Collections.Concurrent;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Redis;
using Checkpoint.Trials.Redis;
using Microsoft.Playwright;
using static Checkpoint.Tests.Host.Http.ClusterPageSpecs;

namespace Checkpoint.Tests.Host.Http;

/// <summary>Three real hosts and a real browser. Only one host has an HTTP endpoint, so the page learns everything through that one.</summary>
[Trait("Category", "Release")]
public sealed class OverviewPageSpecs
{
    private const string Markup = "<img/src=x/onerror=alert(1)>";
    private const string Job = """{"class":"App\\Jobs\\Mail","text":"\"hello\"","no escape":"\x41"}""";

    [Fact(DisplayName = "A restarted host's page shows the others' clients, rates and refusals, its own failure, Redis keys, and a host that hangs")]
    public async Task Restarted_host()
    {
        await using var cluster = new RedisCluster(3);
        await cluster.StartAsync(0);
        var other = await cluster.StartAsync(1);
        var killed = await cluster.StartAsync(2);
        using var producer = await cluster.ConnectAsync();
        using var worker = await cluster.ConnectAsync(1);
        await producer.CallAsync(["RPUSH", "jobs", .. Enumerable.Range(0, 1234).Select(number => $"job-{number}")]);
        await producer.SayAsync($"EXPIRE jobs 9000; HSET {Markup} {Markup} \u00ff; SET greeting hello; GEOADD visitors a");
        await producer.CallAsync("RPUSH", @"App\Jobs", Job);
        await worker.SendAsync(RespClient.Encode("BLPOP", "empty", "0"));
        killed.Kill();
        await other.LineAsync("line about the failover", line => line.Contains("after the last message from", StringComparison.Ordinal));
        var port = HostCluster.FreePorts(1)[0];
        await cluster.StartAsync(2, $"checkpoint.http.endpoint={port}");

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = SessionServerSpecs.Chromium() });
        var page = await browser.NewPageAsync();
        page.SetDefaultTimeout((float)HostUnderTest.Patience.TotalMilliseconds);
        var faults = new ConcurrentQueue<string>();
        page.PageError += (_, fault) => faults.Enqueue(fault);
        await page.GotoAsync($"http://127.0.0.1:{port}/");
        await ShowsAsync(page, "#health", "Healthy");
        await ShowsAsync(page, "#view-changes", "node3 failed: its process ended");
        await page.Locator("#total-clients:text-is('2')").WaitForAsync();
        await page.Locator("#total-blocked:text-is('1')").WaitForAsync();
        await page.Locator("#delays td:text-matches('[0-9] .?s$')").Nth(2).WaitForAsync();
        var rate = page.Locator("#total-commands:text-matches('^[1-9]')").WaitForAsync();
        while (!rate.IsCompleted)
            await producer.SayAsync("INCR done");
        await rate;

        await ShowsAsync(page, "#refusals", "geoadd of default: 1 time, last at node1.");
        using var http = new HttpClient();
        Assert.DoesNotContain("ERR", await http.GetStringAsync($"{page.Url}cluster?all=true"), StringComparison.Ordinal);
        await page.FillAsync("#secret", File.ReadAllText(TestSecret.File).Trim());
        await page.PressAsync("#secret", "Enter");
        await ShowsAsync(page, "#refusals", "ERR");
        await ShowsKeysAsync(page);

        other.Pause();
        await ShowsAsync(page, "#troubles", "node2: not responding.");
        await ShowsAsync(page, "#lacking", "of node2.");
        await page.Locator("#total-clients:text-is('1')").WaitForAsync();
        other.Kill();
        await ShowsAsync(page, "#nodes", "node2 missing");
        await ShowsAsync(page, "#delays", "node2 – node3 unused");
        Assert.Empty(faults);
    }

    private static async Task ShowsKeysAsync(IPage page)
    {
        await page.ClickAsync("button:text-is('zero')");
        await page.ClickAsync("button:text-is('jobs')");
        foreach (var fact in (string[])["list", "1,234 elements", "2 h "])
            await ShowsAsync(page, "#key-facts", fact);
        await page.ClickAsync("#to-next");
        await ShowsAsync(page, "#elements", "20 job-20");
        await page.ClickAsync("#to-last");
        await ShowsAsync(page, "#elements", "1,233 job-1233");
        await page.ClickAsync("button:text-is('greeting')");
        await ShowsAsync(page, "#dump", "hello");
        await ShowsAsync(page, "#key-facts", "unlimited");
        await page.FillAsync("#section-filter", @"p\J");
        await page.Locator("#section-count:text-is('1 section.')").WaitForAsync();
        await page.ClickAsync("#section-rows button");
        await ShowsAsync(page, "#section-name", @"App\Jobs");
        await ShowsAsync(page, "#elements", Job.Replace(@"\x41", @"\x5cx41", StringComparison.Ordinal));
        await page.FillAsync("#section-filter", "");
        await page.ClickAsync($"button:text-is('{Markup}')");
        await ShowsAsync(page, "#elements", $"{Markup} \\xff");
        Assert.Equal(0, await page.Locator("img").CountAsync());
        await LooksRightAsync(page, "redis");
    }
}
