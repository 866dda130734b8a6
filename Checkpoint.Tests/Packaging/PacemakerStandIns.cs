using System.Globalization;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>Calls the resource agents with stand-ins for Pacemaker, the command line and the host: scripts that wait at a pipe.</summary>
public sealed class PacemakerStandIns : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public PacemakerStandIns()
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
        Write("checkpoint", "[ \"$1\" = run ] || exit 3; sleep 1000 & wait; kill -STOP $$"); // No host answers.
    }

    public string Program { get; init; } = "count";

    public string? Socket { get; init; }

    public string PathOf(string file) => Path.Combine(_directory, file);

    public void Dispose()
    {
        foreach (var process in Started("host").Concat(Started("active")).Where(process => Directory.Exists($"/proc/{process}")))
            Signals.Send(process, Signal.Kill);
        Directory.Delete(_directory, recursive: true);
    }

    public void Write(string program, string script)
    {
        var path = Path.Combine(_directory, program);
        File.WriteAllText(path, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    public IEnumerable<int> Started(string agent) =>
        Directory.GetFiles(_directory, $"checkpoint-{agent}-x.pid").Select(file => int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture));

    public async Task<(int ExitCode, string Reason)> CallAsync(string agent, string action)
    {
        var run = await NativeRun.OfAsync(
            Repository.PathOf($"packaging/pacemaker/{agent}"), [action], socket: "", TimeSpan.FromMinutes(1),
            ("PATH", $"{_directory}:{Environment.GetEnvironmentVariable("PATH")}"), ("OCF_ROOT", _directory), ("HA_RSCTMP", _directory), ("OCF_RESOURCE_INSTANCE", "x"),
            ("OCF_RESKEY_user", Environment.UserName), ("OCF_RESKEY_directory", _directory), ("OCF_RESKEY_socket", Socket ?? PathOf("socket")),
            ("OCF_RESKEY_config", Path.Combine(_directory, "node.conf")), ("OCF_RESKEY_name", "x"), ("OCF_RESKEY_log", Path.Combine(_directory, "log")),
            ("OCF_RESKEY_program", agent == "host" ? Path.Combine(_directory, "checkpointd") : Program));
        return (run.ExitCode, run.Error);
    }
}
