using System.Net.Sockets;
using Checkpoint.Cli;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Hosts;
using Checkpoint.Protocol;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Cli;

/// <summary>How outcomes become exit codes and messages.</summary>
public sealed class OutcomeTests
{
    [Theory(DisplayName = "A wrong command line is exit code 2, says what is wrong, and sends nothing")]
    [InlineData("show", "Required argument 'NAME' missing")]
    [InlineData("shwo words", "'shwo'")]
    [InlineData("shwo words", "next: did you mean show?")]
    [InlineData("list --jsno", "next: did you mean --json?")]
    [InlineData("certs int x", "next: did you mean init? 'checkpoint certs --help'")]
    [InlineData("list --nonsense", "'--nonsense'")]
    [InlineData("list --timeout 5", "'5' is not a duration")]
    [InlineData("watch words --count 0", "'0' is not a number from 1")]
    [InlineData("put words s --text x --kind best", "'best'")]
    [InlineData("bench --peers --rounds 0", "'0' is not a number from 1")]
    [InlineData("bench --row c-sync", "--row is for --peers")]
    [InlineData("dump words --raw --json", "--raw and --json exclude each other")]
    [InlineData("get words", "Required argument 'SECTION' missing")]
    [InlineData("delete words", "Required argument 'SECTION' missing")]
    [InlineData("retention words soon", "'soon' is not a duration")]
    public async Task Usage(string line, string message)
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        var run = await CliRun.OfAsync([.. line.Split(' '), "--socket", host.Path]);

        Assert.Equal(ExitCode.Usage, run.ExitCode);
        Assert.Contains(message, run.Error);
        Assert.Empty(run.Out);
        Assert.Empty(host.Received);
    }

    [Theory(DisplayName = "What is wrong with the host that is named is exit code 2, or 5 where it is a file")]
    [InlineData("list --host a:1 --socket b", ExitCode.Usage, "--host and --socket exclude each other")]
    [InlineData("list --host a:b", ExitCode.Usage, "--host: 'a:b' is not HOST:PORT")]
    [InlineData("run --active a --host b -- true", ExitCode.Usage, "this needs a host of this machine, and --host names b:4712")]
    [InlineData("list --host a:1 --certificate /nowhere/a.pem", ExitCode.LocalFile, "/nowhere/a.pem")]
    [InlineData("list --host a:1 --secret-file /nowhere/secret", ExitCode.LocalFile, "/nowhere/secret")]
    public async Task Named_host(string line, int exitCode, string message)
    {
        var run = await CliRun.OfAsync(line.Split(' '));

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains(message, run.Error);
    }

    [Fact(DisplayName = "A refusal is exit code 1 with the AIS code, the reason and what to do next")]
    public async Task Refused()
    {
        await using var host = FakeGateway.Refusing(AisStatus.NotExist, "no checkpoint words");

        var run = await CliRun.OfAsync("show", "words", "--socket", host.Path);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Equal("checkpoint: SA_AIS_ERR_NOT_EXIST: no checkpoint words\n  next: 'checkpoint list' shows the checkpoints there are\n", run.Error);
        Assert.Empty(run.Out);
    }

    [Fact(DisplayName = "With --json a refusal is one JSON object on standard error")]
    public async Task Refused_json()
    {
        await using var host = FakeGateway.Refusing(AisStatus.Access, "opened for reading");

        var run = await CliRun.OfAsync("put", "words", "s", "--text", "x", "--json", "--socket", host.Path);

        Assert.Equal("""{"error":{"exitCode":1,"status":"SA_AIS_ERR_ACCESS","code":11,"message":"opened for reading"}}""" + "\n", run.Error);
    }

    [Fact(DisplayName = "TIMEOUT is exit code 4: the outcome is unknown")]
    public async Task Unknown()
    {
        await using var host = FakeGateway.Refusing(AisStatus.Timeout, "no answer from the orderer");

        var run = await CliRun.OfAsync("drain", "node2", "--socket", host.Path);

        Assert.Equal(ExitCode.OutcomeUnknown, run.ExitCode);
        Assert.Contains("it may or may not have been done", run.Error);
    }

    [Fact(DisplayName = "A host that takes a request and hangs is exit code 4 when --timeout is over")]
    public async Task Unanswered()
    {
        var clock = new FakeTimeProvider();
        await using var host = new FakeGateway(_ =>
        {
            clock.Advance(TimeSpan.FromSeconds(1));
            return [];
        });

        var run = await CliRun.OfAsync(clock, "list", "--timeout", "300ms", "--socket", host.Path).WaitAsync(HostUnderTest.Patience);

        Assert.Equal(ExitCode.OutcomeUnknown, run.ExitCode);
        Assert.StartsWith("checkpoint: SA_AIS_ERR_TIMEOUT: no answer before the deadline", run.Error);
    }

    [Fact(DisplayName = "TRY_AGAIN is asked again until it is answered")]
    public async Task Try_again()
    {
        var asked = 0;
        await using var host = new FakeGateway(request => [++asked < 3
            ? new SessionProtocol.Answer(request.Id, AisStatus.TryAgain, "the view changes")
            : new SessionProtocol.Answer(request.Id, AisStatus.Ok, Body: new SessionProtocol.CheckpointList([]))]);

        var run = await CliRun.OfAsync("list", "--socket", host.Path);

        Assert.Equal((ExitCode.Ok, "no checkpoints\n", 3), (run.ExitCode, run.Out, asked));
    }

    [Fact(DisplayName = "TRY_AGAIN for as long as --timeout says is exit code 1")]
    public async Task Try_again_for_ever()
    {
        await using var host = FakeGateway.Refusing(AisStatus.TryAgain, "the view changes");

        var run = await CliRun.OfAsync(new FakeTimeProvider(), "list", "--timeout", "100ms", "--socket", host.Path)
            .WaitAsync(HostUnderTest.Patience);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.StartsWith("checkpoint: SA_AIS_ERR_TRY_AGAIN: the view changes\n", run.Error);
    }

    [Theory(DisplayName = "What was read or written is a success, whatever becomes of the close after it")]
    [InlineData("get words b", "xyz")]
    [InlineData("show words --sections", "words")]
    [InlineData("dump words", "")]
    [InlineData("put words b --text x", "section b overwritten")]
    [InlineData("delete words b", "section b deleted")]
    [InlineData("retention words 0", "words goes with its last close")]
    public async Task Failed_close(string line, string output)
    {
        foreach (var isHostGone in new[] { false, true })
        {
            await using var host = new FakeGateway(request => request.Command is SessionProtocol.Close && isHostGone ? null : [request.Command switch
            {
                SessionProtocol.Close => new SessionProtocol.Answer(request.Id, AisStatus.Timeout, "its entity moves"),
                SessionProtocol.IterationNext => new SessionProtocol.Answer(request.Id, AisStatus.NoSections),
                _ => new SessionProtocol.Answer(request.Id, AisStatus.Ok, Body: Samples.Answer(request.Command)),
            }]);

            var run = await CliRun.OfAsync([.. line.Split(' '), "--timeout", "1m", "--socket", host.Path]);

            Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
            Assert.Contains(output, run.Out);
            Assert.Contains(host.Received, command => command is SessionProtocol.Close);
        }
    }

    [Fact(DisplayName = "Without a host it is exit code 3, with each place looked at and what to type")]
    public async Task Unreachable()
    {
        var run = await CliRun.OfAsync(["status"], "", CancellationToken.None, new() { ["CHECKPOINT_SOCKET"] = "/nowhere/host.sock" });

        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.StartsWith("checkpoint: no host answers: /nowhere/host.sock (CHECKPOINT_SOCKET): there is no such socket\n  next: ", run.Error);
        Assert.EndsWith(" with --socket PATH or CHECKPOINT_SOCKET\n", run.Error); // HostStartTests have what depends on the machine.
    }

    [Fact(DisplayName = "With --timeout a command waits for a host that is restarting, and status does not")]
    public async Task Restarting()
    {
        await using var host = FakeGateway.Refusing(AisStatus.NotExist, "the host is back");
        var socket = $"{host.Path}2";
        var clock = new PausingClock(() => File.CreateSymbolicLink(socket, host.Path));

        var status = await CliRun.OfAsync(clock, "status", "--timeout", "60s", "--socket", socket);
        var get = await CliRun.OfAsync(clock, "get", "a", "b", "--timeout", "60s", "--socket", socket);

        Assert.Equal((ExitCode.Unreachable, ExitCode.Refused), (status.ExitCode, get.ExitCode));
    }

    [Fact(DisplayName = "A host that hangs, with its queue of connections full, takes a command's --timeout and no more")]
    public async Task Full_queue()
    {
        var directory = Directory.CreateTempSubdirectory("cli-");
        var place = new UnixDomainSocketEndPoint(Path.Combine(directory.FullName, "h.sock"));
        using var host = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        host.Bind(place);
        host.Listen(0);
        using var first = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        first.Connect(place); // The one that a queue of 0 takes.

        var run = await CliRun.OfAsync("list", "--timeout", "200ms", "--socket", place.ToString()!).WaitAsync(HostUnderTest.Patience);

        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.Matches(@"\(--socket\): listens, but did not answer within 0\.(2|[01]\d*) s\n", run.Error); // It names the time that was left.
        directory.Delete(recursive: true);
    }

    [Fact(DisplayName = "The only host that a command may ask has all of --timeout for its greeting")]
    public async Task Slow_greeting()
    {
        var clock = new FakeTimeProvider();
        await using var host = new FakeGateway(_ => null) { Greeting = Greeting };

        await using var link = await HostLink.ConnectAsync([new SocketCandidate(host.Path, "--socket")], new HostStart(_ => null), new TimeBudget(10_000_000_000, clock), clock, CancellationToken.None);

        Assert.Equal("node1", link.HostName);

        SessionProtocol.IMessage Greeting()
        {
            clock.Advance(TimeSpan.FromSeconds(9));
            return FakeGateway.Welcome;
        }
    }

    [Fact(DisplayName = "A host that takes no more clients answers: exit code 1, as whenever the service refuses")]
    public async Task No_more_clients()
    {
        await using var host = new FakeGateway(_ => null) { Greeting = () => new SessionProtocol.Farewell(AisStatus.NoResources, "512 clients") };

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Contains("the host refuses: ", run.Error);
        Assert.Contains("512 clients", run.Error);
    }

    [Fact(DisplayName = "A host of a release before 0.9 is refused with VERSION and the step to take, and is asked nothing")]
    public async Task Old_host()
    {
        await using var host = new FakeGateway(_ => null) { Greeting = () => FakeGateway.OldWelcome };

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.StartsWith("checkpoint: SA_AIS_ERR_VERSION: node1 runs a release before 0.9: upgrade the hosts first\n", run.Error);
        Assert.Empty(host.Received);
    }

    [Fact(DisplayName = "A socket path that no kernel takes is a message, not a crash")]
    public async Task Path_too_long()
    {
        var run = await CliRun.OfAsync("status", "--socket", "/" + new string('x', 300));

        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.Contains("(--socket): a socket's path has 1 to 107 bytes\n", run.Error);
    }

    [Fact(DisplayName = "A connection that ends under a request is exit code 3")]
    public async Task Connection_lost()
    {
        await using var host = new FakeGateway(_ => null);

        var run = await CliRun.OfAsync("list", "--socket", host.Path);

        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.Contains("ended the connection", run.Error);
    }

    [Fact(DisplayName = "A host that says farewell is quoted")]
    public async Task Farewell()
    {
        await using var host = new FakeGateway(_ => [new SessionProtocol.Farewell(AisStatus.Unavailable, "this host shuts down"), null]);

        var run = await CliRun.OfAsync("list", "--socket", host.Path);

        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.Contains("ended the connection: this host shuts down\n", run.Error);
    }

    [Fact(DisplayName = "A host of another release that answers with something else is no crash")]
    public async Task Other_body()
    {
        await using var host = FakeGateway.Answering(_ => new SessionProtocol.IterationOpened(1));

        var run = await CliRun.OfAsync("list", "--socket", host.Path);

        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.Contains("instead of CheckpointList", run.Error);
    }

    [Fact(DisplayName = "An interrupted command is exit code 130")]
    public async Task Interrupted()
    {
        using var stop = new CancellationTokenSource();
        await using var host = new FakeGateway(_ =>
        {
            stop.Cancel();
            return [];
        });

        var run = await CliRun.OfAsync(["list", "--socket", host.Path], "", stop.Token);

        Assert.Equal(ExitCode.Interrupted, run.ExitCode);
    }

    [Fact(DisplayName = "bench without a host or a contact says what to type")]
    public async Task Bench_without_cluster()
    {
        var run = await CliRun.OfAsync(["bench"], "", CancellationToken.None, new() { ["CHECKPOINT_SOCKET"] = "/nowhere/host.sock" });

        Assert.Equal(ExitCode.Unreachable, run.ExitCode);
        Assert.Contains("next: 'checkpoint serve --hosts 3' starts three hosts here", run.Error);

        run = await CliRun.OfAsync(["bench"], "", CancellationToken.None, new() { ["CHECKPOINT_SOCKET"] = "/nowhere/host.sock", ["CHECKPOINT_HOME"] = "/nowhere" });
        Assert.Contains("next: './run.sh --keep' starts three hosts here, then './checkpoint bench'", run.Error);
    }

    [Theory(DisplayName = "bench with contacts that lead nowhere ends with a message")]
    [InlineData("127.0.0.1:1", ExitCode.Unreachable, "none of 127.0.0.1:1 served within")]
    [InlineData("nonsense", ExitCode.Usage, "'nonsense' is not host:port")]
    public async Task Bench_contacts(string contact, int exitCode, string message)
    {
        var run = await CliRun.OfAsync("bench", "--contact", contact, "--timeout", "300ms");

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains(message, run.Error);
    }

    [Fact(DisplayName = "--help names every command and the exit codes")]
    public async Task Help()
    {
        var run = await CliRun.OfAsync("--help");

        Assert.Equal(ExitCode.Ok, run.ExitCode);
        foreach (var command in new[] { "status", "list", "show", "get", "dump", "put", "delete", "unlink", "retention", "watch", "drain", "bench" })
            Assert.Contains($"  {command}", run.Out);
        Assert.Contains("Exit codes: 0 done; 1 refused", run.Out);
    }

    /// <param name="pausing">Called at the first pause between two attempts, which is the first short timer.</param>
    private sealed class PausingClock(Action? pausing) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime > TimeSpan.Zero && dueTime < TimeSpan.FromSeconds(1))
                Interlocked.Exchange(ref pausing, null)?.Invoke();
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
