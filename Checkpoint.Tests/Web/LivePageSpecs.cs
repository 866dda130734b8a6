using System.Net;
using Checkpoint.Host.Http;
using Checkpoint.Host.Metrics;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Host.Metrics;
using Checkpoint.Tests.Processes;
using Microsoft.Playwright;

namespace Checkpoint.Tests.Host.Http;

/// <summary>The live page in a real browser, under its own policy, over made-up figures.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Browser")]
public sealed class LivePageSpecs
{
    private const string Further = """
        checkpoint_call_seconds_count{call="write",code="NO_SPACE"} 1
        checkpoint_redis_user_connections{user="shopfrontend"} 7
        checkpoint_redis_database_bytes{user="shopfrontend",db="0"} 1024
        checkpoint_redis_database_bytes{user="shopfrontend",db="1"} 2048

        """;

    /// <summary>One other host is up but sends no summary, and one is on probation.</summary>
    private const string Incomplete = """
        {"address": "a:1", "serving": true, "view": 3, "takeovers": [],
         "hosts": [{"address": "a:1", "name": "own", "inView": true}, {"address": "b:2", "name": "mute", "inView": true, "linked": true},
                   {"address": "c:3", "name": "sick"}],
         "summaries": [{"address": "a:1", "time": 1, "programs": 4, "redis": {"connections": 0}, "users": [], "refusals": [], "views": [],
                        "alarms": [{"kind": "probation", "subject": "c:3", "text": "c:3 is on probation: it was evicted repeatedly"},
                                   {"kind": "store-failing", "subject": "a:1", "text": "at a:1, the disk is full"},
                                   {"kind": "store-failing", "subject": "b:2", "text": "at b:2, the disk hangs"}]}]}
        """;

    [Fact(DisplayName = "The live page shows a host, says when it does not serve and when it is gone, goes on when it is back, and fits a telephone")]
    [Trait("Smoke", "yes")]
    public async Task Follows_a_host()
    {
        var reason = "";
        string? cluster = null;
        HttpAnswer Answer(HttpRequest request) => request.Path switch
        {
            "/" => LivePage.Answer,
            "/metrics" => new HttpAnswer(200, PrometheusText.Of(HostMetrics.All, HostMetricsTests.Reading()) + Further),
            "/readyz" => reason.Length == 0 ? new HttpAnswer(200, "ready\n") : new HttpAnswer(503, reason),
            "/cluster" when cluster is not null => new HttpAnswer(200, cluster),
            _ => new HttpAnswer(503, "it knows no cluster\n"),
        };
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = SessionServerSpecs.Chromium() });
        var page = await browser.NewPageAsync(new() { ViewportSize = new() { Width = 360, Height = 640 } });
        page.SetDefaultTimeout((float)HostUnderTest.Patience.TotalMilliseconds);
        var faults = new List<string>();
        page.PageError += (_, fault) => faults.Add(fault);

        IPEndPoint address;
        using (var endpoint = new HttpEndpoint(new IPEndPoint(IPAddress.Loopback, 0), [], Answer, TimeProvider.System))
        {
            address = endpoint.Address;
            await page.GotoAsync($"http://{address}/");
            await page.Locator("#word", new() { HasText = "Degraded" }).WaitForAsync();
            await page.Locator("#peers", new() { HasText = "127.0.0.1:2 connected, not responding" }).WaitForAsync();
            await page.Locator("#hosts", new() { HasText = ", 1 missing" }).WaitForAsync();
            await page.Locator("#codes", new() { HasText = "NO_SPACE" }).WaitForAsync();
            Assert.DoesNotContain("NOT_EXIST", await page.InnerTextAsync("#codes"), StringComparison.Ordinal);
            await page.Locator("#redis-users", new() { HasText = "3.0 KiB" }).WaitForAsync();
            Assert.Equal(360, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));

            // The page learns the name of the missing host, which is no new event.
            var missing = HostMetricsTests.Reading().Counters!.Missing[0].Host.Address;
            cluster = $$"""{"hosts": [{"address": "{{missing}}", "name": "late"}], "takeovers": [], "summaries": []}""";
            await page.Locator("#why", new() { HasText = "Missing: late." }).WaitForAsync();
            Assert.Equal(1, await page.Locator("#events li", new() { HasText = "Degraded" }).CountAsync());

            cluster = Incomplete;
            await page.Locator("#nodes", new() { HasText = "sick on probation" }).WaitForAsync();
            await page.Locator("#troubles", new() { HasText = "sick is on probation: it was evicted repeatedly." }).WaitForAsync();
            await page.Locator("#troubles", new() { HasText = "own, the disk is full." }).WaitForAsync();
            await page.Locator("#troubles", new() { HasText = "mute, the disk hangs." }).WaitForAsync();
            await page.Locator("#lacking", new() { HasText = "view changes of mute." }).WaitForAsync();

            reason = "it leaves: SIGTERM received\n";
            await page.Locator("#why", new() { HasText = "It leaves: SIGTERM received." }).WaitForAsync();
        }

        await page.Locator("#word", new() { HasText = "No answer" }).WaitForAsync();
        reason = "";
        using var again = new HttpEndpoint(address, [], Answer, TimeProvider.System);
        await page.Locator("#word", new() { HasText = "Degraded" }).WaitForAsync();
        await page.Locator("#events", new() { HasText = "It answers again, after " }).WaitForAsync();
        Assert.Empty(faults);
    }
}
