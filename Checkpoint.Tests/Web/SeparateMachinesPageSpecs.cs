using System.Globalization;
using System.Text.RegularExpressions;
using Checkpoint.Client;
using Checkpoint.Trials.Partitions;
using static Checkpoint.Tests.NeedsFactAttribute;

namespace Checkpoint.Tests.Host.Http;

/// <summary>The live page of hosts that share no loopback address.</summary>
[Trait("Category", "Release")]
public sealed partial class SeparateMachinesPageSpecs
{
    private const string FirstState = "#nodes tr:first-child [data-is=state]";

    private static readonly string FirstPage = $"http://{PartitionNetwork.AddressOf(1)}:{SeparateMachines.HttpPort}/";

    [NeedsFact(Root, "ip", "etcd", DisplayName = "The page's killed host is never up again, and the failover has its whole time")]
    public async Task Killed()
    {
        await using var machines = new SeparateMachines();
        await machines.StartAsync();
        await using var open = await WatchAsync(machines);

        machines.Cluster.Started[0].Kill();

        await open.ShowsAsync("#takeovers", "1 failover");
        await open.ShowsAsync("#time-line", "served after");
        await AssertNeverUpAsync(open);
        var summary = MillisecondsOf(await open.Page.InnerTextAsync("#takeovers")).Max();
        var served = MillisecondsOf(await open.Page.InnerTextAsync("#time-line [data-is=served]")).Single();
        Assert.InRange(summary, (served * 0.99) - 1, (served * 1.01) + 1); // Both are rounded.
    }

    [NeedsFact(Root, "ip", "etcd", DisplayName = "The page's unplugged host is never up again, although the others still count it")]
    public async Task Unplugged()
    {
        await using var machines = new SeparateMachines();
        await machines.StartAsync();
        await using var open = await WatchAsync(machines);

        await machines.UnplugAsync(1);

        await open.ShowsAsync("#events", "Switched to node");
        await open.ShowsAsync("#hosts", "2 up");
        await open.KeepPictureAsync("unplugged");
        await AssertNeverUpAsync(open);
    }

    [NeedsFact(Root, "ip", "etcd", DisplayName = "One host's page has the memory of all processes, and the names in alarms")]
    public async Task Through_one_host()
    {
        await using var machines = new SeparateMachines();
        await machines.StartAsync();
        await using var open = await OpenPage.AtAsync($"http://127.0.0.1:{SeparateMachines.HttpPort}/", machines.ChromiumAt(1));
        await open.ShowsAsync("#health", "Healthy");
        await open.Page.Locator("#nodes [data-is=process]:text-matches('MiB$')").Nth(2).WaitForAsync();
        Assert.Equal(["0 B", "0 B", "0 B"], await open.Page.Locator("#nodes [data-is=content]").AllTextContentsAsync());

        var options = new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = machines.Cluster.SocketPath(2) };
        await using var client = await CheckpointClient.ConnectAsync(options);
        await using var payroll = await client.OpenOrCreateAsync("payroll", new CheckpointAttributes { MaxSections = 2 });
        await payroll.CreateSectionAsync("a", new byte[1]);
        await payroll.CreateSectionAsync("b", new byte[1]);
        await Assert.ThrowsAnyAsync<CheckpointException>(async () => await payroll.CreateSectionAsync("c", new byte[1]));
        await open.ShowsAsync("#troubles", "A limit of a checkpoint refuses writes");
        Assert.DoesNotContain("payroll", await open.Page.EvaluateAsync<string>("fetch('/cluster?all=true').then(answer => answer.text())"));

        await open.UnlockAsync(OpenPage.Secret);

        await open.ShowsAsync("#troubles", "payroll has refused writes");
        Assert.StartsWith("payroll", Assert.Single((await open.Page.InnerTextAsync("#troubles")).Split(". ")), StringComparison.Ordinal);
        await ClusterPageSpecs.LooksRightAsync(open.Page, "alarm");
    }

    private static async Task<OpenPage> WatchAsync(SeparateMachines machines)
    {
        var open = await OpenPage.AtAsync(FirstPage, machines.ChromiumAt(null));
        await open.ShowsAsync("#hosts", "3 up");
        await open.ShowsAsync("#health", "Healthy");
        await open.Page.Locator("#nodes button:enabled").Nth(2).WaitForAsync();
        await open.RecordAsync("#host", "#health", FirstState, "#hosts", "#peers");
        return open;
    }

    /// <summary>A host has no link to itself, so such a link shows that the figures are those of another host.</summary>
    private static async Task AssertNeverUpAsync(OpenPage open)
    {
        var switched = (await open.RecordedAsync()).SkipWhile(texts => texts[0] == "node1").ToList();
        Assert.NotEmpty(switched);
        foreach (var texts in switched)
        {
            Assert.NotEqual("Healthy", texts[1]);
            Assert.Contains(texts[2], (string[])["not responding", "missing"]);
            Assert.DoesNotContain("3 up", texts[3], StringComparison.Ordinal);
            Assert.DoesNotContain(texts[0], texts[4], StringComparison.Ordinal);
            Assert.DoesNotContain("node1 up", texts[4], StringComparison.Ordinal);
        }
    }

    private static IEnumerable<double> MillisecondsOf(string text) => Duration().Matches(text)
        .Select(match => double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) * (match.Groups[2].Value == "s" ? 1000 : 1));

    [GeneratedRegex(@"([0-9.]+) (m?s)\b")]
    private static partial Regex Duration();
}
