using System.Diagnostics;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Native;

/// <summary>The commands of the C benchmark that compare vendors.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Vendors")]
public sealed class VendorBenchSpecs
{
    [Fact(DisplayName = "The C benchmark, built for the openais ABI, measures each call and then a failover")]
    public async Task Rates_and_failover()
    {
        await using var cluster = HostCluster.Of(2);
        var hosts = await cluster.StartAllAsync();
        var program = Path.Combine(cluster.Directory, "bench");
        var sources = Directory.GetFiles(Repository.PathOf("Checkpoint.Native/bench"), "*.c");
        await NativeBuild.CompileAsync(program, ["-pthread", "-I", Repository.PathOf("Checkpoint.Native/include/openais"), .. sources, NativeBuild.OpenAis]);

        var rates = await NativeRun.OfAsync(program, ["rates", "test", "20"], cluster.SocketPath(0), HostUnderTest.Patience);

        Assert.Equal((0, ""), (rates.ExitCode, rates.Error));
        var lines = rates.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(
            ["write-1k", "write-64k", "read-1k", "read-64k", "create-section", "open-close", "create-unlink-close"],
            lines.Select(line => line.Split(' ')[0]));
        Assert.All(lines, line => Assert.Matches(@" [0-9]+\.[0-9] per second, [0-9]+ in all$", line));

        using var late = new CancellationTokenSource(HostUnderTest.Patience);
        using var holder = new Waiting(program, "hold", cluster.SocketPath(0));
        Assert.Equal("ready", await holder.Process.StandardOutput.ReadLineAsync(late.Token));
        using var watcher = new Waiting(program, "watch", cluster.SocketPath(1));
        Assert.Equal("ready", await watcher.Process.StandardOutput.ReadLineAsync(late.Token));
        hosts[0].Kill();
        await hosts[0].ExitCodeAsync();
        watcher.Process.StandardInput.Close();

        var outage = await watcher.Process.StandardOutput.ReadToEndAsync(late.Token);
        await watcher.Process.WaitForExitAsync(late.Token);
        Assert.Matches(@"^(?!0\.000)[0-9]+\.[0-9]{3} s without an acknowledged write, [0-9]+ failed writes\n$", outage);
        Assert.Equal(0, watcher.Process.ExitCode);
    }

    [Theory(DisplayName = "The C benchmark names the argument that it refuses")]
    [InlineData("", "unknown command, or wrong number of arguments: none")]
    [InlineData("rates test", "unknown command, or wrong number of arguments: rates")]
    [InlineData("rates test 0", "invalid MILLISECONDS: 0")]
    [InlineData("rates test 1s", "invalid MILLISECONDS: 1s")]
    [InlineData("rates test 10 write", "unknown CALL: write")]
    public async Task Bad_arguments(string arguments, string cause)
    {
        var words = arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries);

        var run = await NativeRun.OfAsync(NativeBuild.PathOf("bench"), words, socket: "", HostUnderTest.Patience);

        Assert.Equal((2, "", $"bench: {cause}"), (run.ExitCode, run.Out, run.Error.Split('\n')[0]));
    }

    /// <summary>A command that runs until its standard input ends.</summary>
    private sealed class Waiting : IDisposable
    {
        public Waiting(string program, string command, string socket)
        {
            var start = new ProcessStartInfo(program, [command, "test"]) { RedirectStandardInput = true, RedirectStandardOutput = true };
            start.KillOnParentExit = true;
            start.Environment["CHECKPOINT_SOCKET"] = socket;
            Process = Process.Start(start)!;
        }

        public Process Process { get; }

        public void Dispose()
        {
            Process.Kill();
            Process.Dispose();
        }
    }
}
