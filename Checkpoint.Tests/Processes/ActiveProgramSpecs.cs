using System.Globalization;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Packaging;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Processes;

/// <summary>What <c>checkpoint run --active</c> gives its program, and that nothing of the program outlives the leadership.</summary>
[Trait("Category", "Long")]
public sealed class ActiveProgramSpecs(ActiveProgramSpecs.OneHost host) : IClassFixture<ActiveProgramSpecs.OneHost>
{
    /// <summary>Prints what a process inherits. Fields 5 to 7 of stat are its process group, session and terminal.</summary>
    private const string Inherited = """
        show() {
          "$@" grep -E '^(Sig(Blk|Ign)|Umask)' /proc/self/status
          "$@" bash -c 'ls /proc/self/fd; cut -d" " -f5-7 /proc/self/stat; ulimit -Sn; printf %s "$1" | od -An -tx1' - $'\xff' ''
          "$@" env | grep -av '^\(_\|CHECKPOINT_FENCING\)=' | LC_ALL=C sort | od -An -c
        }
        trap '' HUP
        exec 9</dev/null
        export bytes=$'\xfe' build=mine
        unset DOTNET_NOLOGO
        """;

    private static readonly string Worker = Repository.PathOf("tools/Checkpoint.Trials/handovers/worker.sh");

    private readonly string _name = Guid.NewGuid().ToString("N");

    private string LockFile => Path.Combine(host.Cluster.Directory, _name);

    [Theory(DisplayName = "The standby starts only when the leader's children and daemons are gone, however its run ends")]
    [InlineData("run", Signal.Term, 143)]
    [InlineData("run", Signal.Int, 143)]
    [InlineData("run", Signal.Hup, 129)]
    [InlineData("run", Signal.Quit, 131)]
    [InlineData("run", Signal.Kill, 137)]
    [InlineData("group", Signal.Kill, 137)]
    [InlineData("program", Signal.Usr1, 5)]
    [InlineData("parent", Signal.Kill, 137)]
    public async Task Handover(string target, Signal signal, int exitCode)
    {
        await using var leader = StartWorker(host.Socket);
        var (program, parent) = await StartedAsync(leader);
        await using var standby = await StartStandbyAsync(host.Socket);

        Signals.Send(target switch { "run" => leader.Pid, "group" => -leader.Pid, "program" => program, _ => parent }, signal);

        await StartedAsync(standby);
        Assert.Equal(exitCode, (await leader.EndAsync()).ExitCode);
    }

    [Theory(DisplayName = "A run that is stopped loses its program and the leadership, and stands by when it continues")]
    [InlineData("run")]
    [InlineData("parent")]
    public async Task Stopped(string target)
    {
        await using var leader = StartWorker(host.Socket);
        var (_, parent) = await StartedAsync(leader);
        await using var standby = await StartStandbyAsync(host.Socket);

        Signals.Send(target == "run" ? leader.Pid : parent, Signal.Stop);
        await StartedAsync(standby);

        Signals.Send(leader.Pid, Signal.Cont);
        Signals.Send(standby.Pid, Signal.Term);
        await StartedAsync(leader);
    }

    [Fact(DisplayName = "A daemon that ignores SIGTERM is killed after the grace period, and the program's exit code is kept")]
    public async Task Grace()
    {
        await using var run = Start("--grace", "100ms", "--", "sh", "-c", "exec 9>\"$0\"; flock 9; trap '' TERM; setsid sleep 120 & exit 3", LockFile);

        Assert.Equal(3, (await run.EndAsync()).ExitCode);
        Assert.True(await IsFreeAsync(LockFile));
    }

    [Fact(DisplayName = "HUP, USR1 and USR2 reach the program, which keeps the leadership")]
    public async Task Signals_are_passed_on()
    {
        await using var run = Start("--", "sh", "-c", "for s in HUP USR1 USR2; do trap \"echo $s\" $s; done; sleep 120 & echo ready; until wait; do :; done");
        Assert.Equal("ready", await LineAsync(run));

        foreach (var signal in (Signal[])[Signal.Hup, Signal.Usr1, Signal.Usr2])
        {
            Signals.Send(run.Pid, signal);
            Assert.Equal(signal.ToString().ToUpperInvariant(), await LineAsync(run));
        }
    }

    [Theory(DisplayName = "A program that is missing or not executable gives the shell's exit code")]
    [InlineData("/nowhere/program", 127)]
    [InlineData("/etc/passwd", 126)]
    public async Task Cannot_run(string program, int exitCode)
    {
        await using var run = Start("--", program);

        var (code, _, error) = await run.EndAsync();
        Assert.Equal(exitCode, code);
        Assert.Contains(program, error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "--try exits with 75 while another is leader, and runs the program otherwise")]
    public async Task Try()
    {
        await using var leader = StartWorker(host.Socket);
        await StartedAsync(leader);
        await using var refused = Start("--try", "--", "echo", "ran");
        Assert.Equal((75, "", ""), await refused.EndAsync());

        Signals.Send(leader.Pid, Signal.Term);
        await leader.EndAsync();
        await using var alone = Start("--try", "--", "echo", "ran");
        var (exitCode, output, _) = await alone.EndAsync();
        Assert.Equal((0, "ran\n"), (exitCode, output));
    }

    [Fact(DisplayName = "The program inherits signals, descriptors, process group, arguments and environment as if the caller had started it")]
    public async Task Inherits()
    {
        await using var run = CliProcess.StartIn(
            $"{Inherited}\nulimit -Sn \"$(ulimit -Hn)\"; show env --default-signal=PIPE; echo ==; show \"$@\"", "run", "--active", _name, "--socket", host.Socket, "--");

        var both = (await run.EndAsync()).Out.Split("==\n");
        Assert.Equal(both[0], both[1]);
    }

    [Fact(DisplayName = "The launcher ./checkpoint adds nothing to what the program inherits, and keeps the limit of open files")]
    [Trait("Area", "Packaging")]
    public async Task Inherits_through_the_launcher()
    {
        var run = await NativeRun.OfAsync(
            "bash",
            ["-c", $"{Inherited}\nulimit -Sn 777; show env --default-signal=PIPE; echo ==; show \"$@\"", "-", Repository.PathOf("checkpoint"), "run", "--active", _name, "--"],
            host.Socket,
            TimeSpan.FromMinutes(10));

        var both = run.Out.Split("==\n");
        Assert.Equal(both[0], both[1]);
    }

    [Fact(DisplayName = "The programs that other commands start do not inherit an ignored SIGPIPE either")]
    public async Task Other_commands()
    {
        var program = Path.Combine(host.Cluster.Directory, _name);
        await File.WriteAllTextAsync(program, "#!/bin/sh\nkill -PIPE $$\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        await using var check = CliProcess.StartBuilt("config", "check", Repository.PathOf("hocon/node1.conf"), "--host-program", program);

        Assert.Contains("ended with 141", (await check.EndAsync()).Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "When Pacemaker's stop returns, nothing of the program is left")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pacemaker_stops(bool hasCrashed)
    {
        using var agents = new PacemakerStandIns { Program = $"{Worker} {LockFile} x", Socket = host.Socket };
        agents.Write("checkpoint", $"exec dotnet exec '{Path.Combine(AppContext.BaseDirectory, "checkpoint.dll")}' \"$@\"");
        await agents.CallAsync("active", "start");
        Assert.Equal((0, ""), await agents.CallAsync("active", "promote"));
        await Eventually.TrueAsync("the worker", async () => (await File.ReadAllTextAsync(agents.PathOf("log"))).Contains("started x", StringComparison.Ordinal));
        if (hasCrashed)
            Signals.Send(agents.Started("active").Single(), Signal.Kill);

        Assert.Equal((0, ""), await agents.CallAsync("active", "stop"));

        Assert.True(await IsFreeAsync(LockFile));
    }

    [Fact(DisplayName = "After the loss of its host the successor waits for the old program: on the same machine until it is gone, on another for a lease")]
    public async Task Host_is_lost()
    {
        await using var cluster = HostCluster.Of(3);
        var hosts = await cluster.StartAllAsync();
        await using var first = StartWorker(cluster.SocketPath(0));
        var (_, parent) = await StartedAsync(first);
        await using var second = await StartStandbyAsync(cluster.SocketPath(1));

        // As on a starved machine: nothing of the old leader sees that its host is gone.
        Signals.Send(first.Pid, Signal.Stop);
        Signals.Send(parent, Signal.Stop);
        hosts[0].Kill();
        Assert.Contains("previous leader's program on this machine", await LineAsync(second, "previous leader", "overlap", "started"), StringComparison.Ordinal);
        Signals.Send(first.Pid, Signal.Cont);
        (_, parent) = await StartedAsync(second);

        await using var third = await StartStandbyAsync(cluster.SocketPath(2), "unshare --map-root-user --net");
        Signals.Send(parent, Signal.Kill);
        Assert.Contains("previous leader's lease", await LineAsync(third, "previous leader", "overlap", "started"), StringComparison.Ordinal);
        await StartedAsync(third);
    }

    private static async Task<bool> IsFreeAsync(string lockFile) =>
        (await NativeRun.OfAsync("flock", ["--nonblock", lockFile, "true"], socket: "", HostUnderTest.Patience)).ExitCode == 0;

    /// <returns>The next line; with <paramref name="words"/> the next one that has one of them.</returns>
    private static async Task<string> LineAsync(CliProcess run, params string[] words)
    {
        while (await run.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience) is { } line)
            if (words.Length == 0 || words.Any(line.Contains))
                return line;
        return "(end of output)";
    }

    private static async Task<(int Program, int Parent)> StartedAsync(CliProcess run)
    {
        var line = await LineAsync(run, "started x", "overlap");
        Assert.StartsWith("started x ", line, StringComparison.Ordinal);
        var words = line.Split(' ');
        return (int.Parse(words[2], CultureInfo.InvariantCulture), int.Parse(words[3], CultureInfo.InvariantCulture));
    }

    /// <summary>In a process group of its own, with its messages among the worker's lines.</summary>
    private CliProcess StartWorker(string socket, string launcher = "") => CliProcess.StartIn(
        $"ulimit -c 0; exec env --default-signal setsid {launcher} \"$@\" 2>&1", "run", "--active", _name, "--socket", socket, "--", Worker, LockFile, "x");

    private async Task<CliProcess> StartStandbyAsync(string socket, string launcher = "")
    {
        var standby = StartWorker(socket, launcher);
        await LineAsync(standby, "waits as a standby");
        return standby;
    }

    private CliProcess Start(params string[] arguments) =>
        CliProcess.StartIn("exec env --default-signal \"$@\"", ["run", "--active", _name, "--socket", host.Socket, .. arguments]);

    public sealed class OneHost : IAsyncLifetime
    {
        public HostCluster Cluster { get; } = HostCluster.Of(1);

        public string Socket => Cluster.SocketPath(0);

        public Task InitializeAsync() => Cluster.Start(0).ReadyAsync();

        public async Task DisposeAsync() => await Cluster.DisposeAsync();
    }
}
