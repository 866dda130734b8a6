using System.Net;
using System.Net.Sockets;
using System.Text;
using Checkpoint.Host.Http;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Tests.Cli;

namespace Checkpoint.Tests.Processes;

/// <summary>What those who watch a host see of its life.</summary>
[Trait("Category", "Long")]
public sealed class OperatorSpecs
{
    private const string At = "metrics and probes are at ";

    [Fact(DisplayName = "Probes and service manager follow a host's life; its metrics count calls by code, and hold no name that a user chose")]
    public async Task A_watched_host()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Settings.Add("checkpoint.http.endpoint=0");
        using var manager = Manager(cluster);
        var host = cluster.Start(0);
        var line = await host.LineAsync("line about its endpoint", text => text.Contains(At, StringComparison.Ordinal));
        using var http = new HttpClient { BaseAddress = new Uri(line[(line.IndexOf(At, StringComparison.Ordinal) + At.Length)..]) };

        Assert.Equal("ok\n", await http.GetStringAsync("/healthz"));
        Assert.Equal(LivePage.Answer.Body, await http.GetStringAsync("/"));
        using (var early = await http.GetAsync("/readyz"))
            Assert.Matches(early.StatusCode == HttpStatusCode.ServiceUnavailable ? "^it starts: .*\n$" : "^ready\n$", await early.Content.ReadAsStringAsync()); // Who was first?
        await host.ReadyAsync();
        Assert.Equal("ready\n", await http.GetStringAsync("/readyz"));
        var ready = ToldAfter(manager, "STATUS=not ready: it starts"); // A slow start reports its progress.
        Assert.StartsWith("READY=1\nSTATUS=serving in view 1 with 1 host: ", ready, StringComparison.Ordinal);
        Assert.StartsWith("WATCHDOG=1\nSTATUS=serving in view 1 with 1 host: ", Told(manager), StringComparison.Ordinal);

        Assert.Equal(0, (await CliRun.OfAsync("put", "safCkpt=chosen", "chosen", "--text", "chosen", "--socket", cluster.SocketPath(0))).ExitCode);
        var metrics = await http.GetStringAsync("/metrics");
        Assert.Contains("checkpoint_call_seconds_count{call=\"section_create\",code=\"OK\"} 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains("checkpoint_call_seconds_count{call=\"open\",code=\"NOT_EXIST\"} 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains("checkpoint_serving 1\n", metrics, StringComparison.Ordinal);
        Assert.DoesNotContain("chosen", metrics, StringComparison.Ordinal);

        host.Term();
        Assert.Equal(ExitCode.Left, await host.ExitCodeAsync());
        Assert.Equal("STOPPING=1\nSTATUS=leaving: SIGTERM received", ToldAfter(manager, "WATCHDOG=1\n"));
    }

    /// <summary>As systemd starts a service of Type=notify with WatchdogSec.</summary>
    private static Socket Manager(HostCluster cluster)
    {
        var path = Path.Combine(cluster.Directory, "notify");
        var manager = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = (int)HostUnderTest.Patience.TotalMilliseconds };
        manager.Bind(new UnixDomainSocketEndPoint(path));
        (cluster.Variables["NOTIFY_SOCKET"], cluster.Variables["WATCHDOG_USEC"]) = (path, "1000000");
        return manager;
    }

    /// <summary>The next message that does not begin so.</summary>
    private static string ToldAfter(Socket manager, string skipped)
    {
        var message = Told(manager);
        while (message.StartsWith(skipped, StringComparison.Ordinal))
            message = Told(manager);
        return message;
    }

    private static string Told(Socket manager)
    {
        var buffer = new byte[1024];
        return Encoding.UTF8.GetString(buffer, 0, manager.Receive(buffer));
    }
}
