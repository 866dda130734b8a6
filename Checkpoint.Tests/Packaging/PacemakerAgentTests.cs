using System.Globalization;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>What the resource agents tell Pacemaker, with stand-ins for it, for the command line and for the host: scripts that wait at a pipe.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Packaging")]
public sealed class PacemakerAgentTests : IDisposable
{
    private readonly PacemakerStandIns _agents = new();

    [Fact(DisplayName = "A host is started while it does not serve yet, is healthy while it starts, and fails with its reason once it has ended")]
    public async Task Host()
    {
        Assert.Equal((0, ""), await _agents.CallAsync("host", "start"));
        Assert.Equal((0, ""), await _agents.CallAsync("host", "monitor"));
        await KillAsync(_agents.Started("host").Single());
        var why = $"the host has ended; checkpointd.log and checkpointd.err in {_agents.PathOf("")} say why";
        Assert.Equal((7, why), await _agents.CallAsync("host", "monitor"));

        await File.WriteAllTextAsync(_agents.PathOf("wrong"), "");
        Assert.Equal((1, why), await _agents.CallAsync("host", "start"));
    }

    [Theory(DisplayName = "A host that has started is healthy while it answers, though it does not serve; one that hangs fails, whether it served or not")]
    [InlineData("not-serving", 6, 0, "")]
    [InlineData("ready", 7, 0, "")]
    [InlineData("departures", 3, 0, "")]
    [InlineData("not-serving", 3, 1, "the host has not answered for 30 s")]
    [InlineData("ready", 3, 1, "the host has not answered for 30 s")]
    public async Task Waiting_or_hung(string file, int status, int exitCode, string reason)
    {
        _agents.Write("checkpoint", $"exit {status}");
        await _agents.CallAsync("host", "start");
        await File.WriteAllTextAsync(_agents.PathOf(file), "");
        await File.AppendAllTextAsync(_agents.PathOf("lib/heartbeat/ocf-shellfuncs"), "\nsleep() { fail_at=0; }\n"); // Its patience is over at once.

        Assert.Equal((exitCode, reason), await _agents.CallAsync("host", "monitor"));
    }

    [Fact(DisplayName = "A program that waits for its turn stays promoted for a minute; one that has ended has failed")]
    public async Task Active()
    {
        await _agents.CallAsync("active", "start");
        Assert.Equal((0, ""), await _agents.CallAsync("active", "promote"));
        var run = _agents.Started("active").Single();
        var children = $"/proc/{run}/task/{run}/children";
        await KillAsync(int.Parse(await File.ReadAllTextAsync(children), CultureInfo.InvariantCulture));
        await Eventually.TrueAsync("its parent has noticed", async () => await File.ReadAllTextAsync(children) == "");
        Assert.Equal((8, ""), await _agents.CallAsync("active", "monitor"));

        await File.WriteAllTextAsync(_agents.PathOf("checkpoint-active-x.waits"), "-60");
        var (exitCode, why) = await _agents.CallAsync("active", "monitor");
        Assert.Equal(9, exitCode);
        Assert.StartsWith("count has waited for its turn for ", why, StringComparison.Ordinal);

        await KillAsync(run);
        Assert.Equal((9, $"count has ended; {_agents.PathOf("log")} says why"), await _agents.CallAsync("active", "monitor"));
    }

    [Theory(DisplayName = "A stop ends what a start script has left, also when the process that the agent started was killed before")]
    [InlineData("host", false)]
    [InlineData("host", true)]
    [InlineData("active", false)]
    [InlineData("active", true)]
    public async Task Leaves_nothing(string agent, bool hasCrashed)
    {
        var worker = $"{Repository.PathOf("tools/Checkpoint.Trials/handovers/worker.sh")} {_agents.PathOf("lock")} x >{_agents.PathOf("said")}";
        _agents.Write("checkpointd", $"[ \"$1\" != --check ] || exit 0; {worker}; exit");
        _agents.Write("checkpoint", $"[ \"$1\" = run ] || exit 0; {worker}; exit");
        await File.WriteAllTextAsync(_agents.PathOf("said"), "");
        await _agents.CallAsync(agent, "start");
        if (agent == "active")
            await _agents.CallAsync(agent, "promote");
        await Eventually.TrueAsync("the worker", async () => await File.ReadAllTextAsync(_agents.PathOf("said")) != "");
        if (hasCrashed)
            Signals.Send(_agents.Started(agent).Single(), Signal.Kill);

        Assert.Equal((0, ""), await _agents.CallAsync(agent, "stop"));

        Assert.Equal(0, (await NativeRun.OfAsync("flock", ["--nonblock", _agents.PathOf("lock"), "true"], socket: "", HostUnderTest.Patience)).ExitCode);
    }

    public void Dispose() => _agents.Dispose();

    /// <summary>A killed process keeps its command line, by which the agents know it, until it is scheduled.</summary>
    private static Task KillAsync(int pid)
    {
        Signals.Send(pid, Signal.Kill);
        return Eventually.TrueAsync("its end", async () =>
        {
            try
            {
                return await File.ReadAllTextAsync($"/proc/{pid}/cmdline") == "";
            }
            catch (IOException)
            {
                return true; // Its parent has reaped it.
            }
        });
    }
}
