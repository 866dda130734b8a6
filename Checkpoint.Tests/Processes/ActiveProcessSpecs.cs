using System.Globalization;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Processes;

/// <summary><c>checkpoint run --active</c> as an administrator starts it on each machine.</summary>
[Trait("Category", "Long")]
public sealed class ActiveProcessSpecs
{
    [Fact(DisplayName = "A standby takes over from a host that is killed, and from a run that is killed; fencing numbers rise, and the program's exit code is passed on")]
    public async Task Takes_over()
    {
        await using var cluster = HostCluster.Of(3);
        var hosts = await cluster.StartAllAsync();
        var pipe = Path.Combine(cluster.Directory, "end");
        await using var first = Run(cluster, 0, pipe);
        var (one, program) = await BeginsAsync(first);
        await using var second = Run(cluster, 1, pipe);

        hosts[0].Kill();
        var (two, _) = await BeginsAsync(second);
        await Eventually.TrueAsync("the first program was killed", () => Task.FromResult(!Directory.Exists($"/proc/{program}"))); // A busy machine lets both run for a moment.
        Signals.Send(first.Pid, Signal.Term);
        var (exitCode, _, error) = await first.EndAsync();
        Assert.Equal(130, exitCode);
        Assert.Matches(@"checkpoint: \d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z lost leadership, because .+; the program was killed", error);

        await using var third = Run(cluster, 2, pipe);
        Signals.Send(second.Pid, Signal.Kill);
        var (three, _) = await BeginsAsync(third);
        await second.Out.ReadToEndAsync().WaitAsync(HostUnderTest.Patience); // Its program had it open too: it has ended.

        await File.WriteAllTextAsync(pipe, "\n").WaitAsync(HostUnderTest.Patience);
        var (end, _, how) = await third.EndAsync();
        Assert.Equal(137, end);
        Assert.Matches(@"^checkpoint: \d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z the program was ended by signal 9$", how.TrimEnd().Split('\n')[^1]);
        Assert.True(one < two && two < three, $"{one}, {two}, {three}");
    }

    [Fact(DisplayName = "A program that needs its time to end after SIGTERM has it, and nobody else begins before")]
    public async Task Ends_in_its_own_time()
    {
        await using var cluster = HostCluster.Of(1);
        await cluster.StartAllAsync();
        const string Program = "trap 'kill $!; sleep 2; echo ended; exit 7' TERM; echo \"$CHECKPOINT_FENCING $$\"; sleep 600 & wait";
        await using var first = CliProcess.StartBuilt("run", "--active", "slow", "--socket", cluster.SocketPath(0), "--", "sh", "-c", Program);
        await BeginsAsync(first);

        Signals.Send(first.Pid, Signal.Term);

        var (exitCode, said, how) = await first.EndAsync();
        Assert.Equal((7, "ended\n"), (exitCode, said));
        Assert.EndsWith("Z the program has ended with exit code 7\n", how, StringComparison.Ordinal);
    }

    /// <summary>The program says its numbers, waits until somebody writes into the pipe, and kills itself.</summary>
    private static CliProcess Run(HostCluster cluster, int host, string pipe) => CliProcess.StartBuilt(
        "run", "--active", "spec", "--socket", cluster.SocketPath(host), "--",
        "sh", "-c", "[ -p \"$1\" ] || mkfifo \"$1\"; echo \"$CHECKPOINT_FENCING $$\"; read -r _ <\"$1\"; kill -9 $$", "sh", pipe);

    /// <returns>The fencing number, and the program's process.</returns>
    private static async Task<(long Fencing, int Program)> BeginsAsync(CliProcess run)
    {
        var said = (await run.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience))!.Split(' ');
        return (long.Parse(said[0], CultureInfo.InvariantCulture), int.Parse(said[1], CultureInfo.InvariantCulture));
    }
}
