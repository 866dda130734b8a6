using System.Globalization;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>What the resource agents tell Pacemaker, with stand-ins for it, for the command line and for the host: scripts that wait at a pipe.</summary>
public sealed class PacemakerAgentTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public PacemakerAgentTests()
    {
        Directory.CreateDirectory(Path.Combine(_directory, "lib/heartbeat"));
        File.WriteAllText(Path.Combine(_directory, "lib/heartbeat/ocf-shellfuncs"), """
            OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_NOT_RUNNING=7 OCF_RUNNING_MASTER=8 OCF_FAILED_MASTER=9
            ocf_log() { :; }
            ocf_exit_reason() { printf "$@" >&2; }
            check_binary() { command -v "$1" >/dev/null; }
            """);
        Write("setpriv", "while [ \"$1\" != -- ]; do shift; done; shift; exec \"$@\"");
        Write("crm_attribute", "exit 0");
        Write("checkpointd", "[ \"$1\" != --check ] || exit 0; [ ! -e wrong ] || exit 2; [ -p pipe ] || mkfifo pipe; read -r _ <pipe");
        Write("checkpoint", "[ \"$1\" = run ] || exit 3; cd \"$HA_RSCTMP\"; mkfifo pipe; sleep 1000 & wait; read -r _ <pipe"); // No host answers.
    }

    [Fact(DisplayName = "A host is started while it does not serve yet, is healthy while it starts, and fails with its reason once it has ended")]
    public async Task Host()
    {
        Assert.Equal((0, ""), await CallAsync("host", "start"));
        Assert.Equal((0, ""), await CallAsync("host", "monitor"));
        Signals.Send(Started("host").Single(), Signal.Kill);
        var why = $"the host has ended; checkpointd.log and checkpointd.err in {_directory} say why";
        Assert.Equal((7, why), await CallAsync("host", "monitor"));

        await File.WriteAllTextAsync(Path.Combine(_directory, "wrong"), "");
        Assert.Equal((1, why), await CallAsync("host", "start"));
    }

    [Theory(DisplayName = "A host that has started is healthy while it answers, though it does not serve; one that hangs fails, whether it served or not")]
    [InlineData("not-serving", 6, 0, "")]
    [InlineData("not-serving", 3, 1, "the host has not answered for 30 s")]
    [InlineData("ready", 3, 1, "the host has not answered for 30 s")]
    public async Task Waiting_or_hung(string file, int status, int exitCode, string reason)
    {
        Write("checkpoint", $"exit {status}");
        await CallAsync("host", "start");
        await File.WriteAllTextAsync(Path.Combine(_directory, file), "");
        await File.AppendAllTextAsync(Path.Combine(_directory, "lib/heartbeat/ocf-shellfuncs"), "\nsleep() { fail_at=0; }\n"); // Its patience is over at once.

        Assert.Equal((exitCode, reason), await CallAsync("host", "monitor"));
    }

    [Fact(DisplayName = "A program that waits for its turn stays promoted for a minute; one that has ended has failed")]
    public async Task Active()
    {
        await CallAsync("active", "start");
        Assert.Equal((0, ""), await CallAsync("active", "promote"));
        var run = Started("active").Single();
        Signals.Send(int.Parse(await File.ReadAllTextAsync($"/proc/{run}/task/{run}/children"), CultureInfo.InvariantCulture), Signal.Kill);
        Assert.Equal((8, ""), await CallAsync("active", "monitor"));

        await File.WriteAllTextAsync(Path.Combine(_directory, "checkpoint-active-x.waits"), "-60");
        var (exitCode, why) = await CallAsync("active", "monitor");
        Assert.Equal(9, exitCode);
        Assert.StartsWith("count has waited for its turn for ", why, StringComparison.Ordinal);

        Signals.Send(run, Signal.Kill);
        Assert.Equal((9, $"count has ended; {_directory}/log says why"), await CallAsync("active", "monitor"));
    }

    public void Dispose()
    {
        foreach (var process in Started("host").Concat(Started("active")).Where(process => Directory.Exists($"/proc/{process}")))
            Signals.Send(process, Signal.Kill);
        Directory.Delete(_directory, recursive: true);
    }

    private void Write(string program, string script)
    {
        var path = Path.Combine(_directory, program);
        File.WriteAllText(path, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private IEnumerable<int> Started(string agent) =>
        Directory.GetFiles(_directory, $"checkpoint-{agent}-x.pid").Select(file => int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture));

    private async Task<(int ExitCode, string Reason)> CallAsync(string agent, string action)
    {
        var run = await NativeRun.OfAsync(
            Repository.PathOf($"packaging/pacemaker/{agent}"), [action], socket: "", TimeSpan.FromMinutes(1),
            ("PATH", $"{_directory}:{Environment.GetEnvironmentVariable("PATH")}"), ("OCF_ROOT", _directory), ("HA_RSCTMP", _directory), ("OCF_RESOURCE_INSTANCE", "x"),
            ("OCF_RESKEY_user", Environment.UserName), ("OCF_RESKEY_directory", _directory), ("OCF_RESKEY_socket", Path.Combine(_directory, "socket")),
            ("OCF_RESKEY_config", Path.Combine(_directory, "node.conf")), ("OCF_RESKEY_name", "x"), ("OCF_RESKEY_log", Path.Combine(_directory, "log")),
            ("OCF_RESKEY_program", agent == "host" ? Path.Combine(_directory, "checkpointd") : "count"));
        return (run.ExitCode, run.Error);
    }
}
