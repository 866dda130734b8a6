using System.Net.Sockets;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Native;

/// <summary>
/// What programs behind the C library are told when their node leaves the cluster (ais-ckpt 5.11), when the host refuses, and when it is silent:
/// a C program at a stand-in for the host.
/// </summary>
public sealed class RefusalTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    /// <summary>The library's own limit, so that what waits for a host that does not come back ends soon.</summary>
    private static readonly (string, string) ShortLimit = ("CHECKPOINT_TIMEOUT_MS", "300");

    [Fact(DisplayName = "MEM-02, 03, 05, 07: when the node leaves, poll and BLOCKING wake a B.2 client, every function answers UNAVAILABLE, Finalize OK")]
    public async Task A_B2_client_of_a_node_that_leaves()
    {
        await using var host = new FakeGateway(Leaving());

        var lines = await RunAsync(host.Path, "leave", "2", "2");

        Assert.Equal(["poll 1", "blocking 31"], lines[..2]);
        Assert.Equal(["saCkptFinalize 1", "opened 0"], lines[^2..]);
        var calls = lines[2..^2];
        Assert.Equal(24, calls.Length);
        Assert.All(calls, call => Assert.EndsWith(" 31", call, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A call whose write fails before the node's farewell is read answers UNAVAILABLE too")]
    public async Task A_farewell_that_is_read_late()
    {
        var run = await NativeRun.OfAsync(NativeBuild.PathOf("farewell"), [], socket: "", Patience);

        Assert.Equal((0, "31\n"), (run.ExitCode, run.Out));
    }

    [Fact(DisplayName = "MEM-05, 06, 07: when the node leaves, a B.1 client is told TRY_AGAIN or TIMEOUT, and stays in BLOCKING until Finalize")]
    [Trait("Category", "Long")]
    public async Task A_B1_client_of_a_node_that_leaves()
    {
        await using var host = new FakeGateway(Leaving());

        var lines = await RunAsync(host.Path, "leave", "1", "1");

        Assert.Equal(["poll 0", "blocking -1"], lines[..2]);
        Assert.Equal(["saCkptFinalize 1", "blocking at last 1", "opened 0"], lines[^3..]);
        var calls = lines[2..^3];
        Assert.Equal(14, calls.Length);
        Assert.All(calls, call => Assert.Contains(call.Split(' ')[1], (string[])["5", "6"]));
    }

    [Theory(DisplayName = "MEM-01, 06: on a node that is no member Initialize answers UNAVAILABLE to a B.2 client, TRY_AGAIN to one of B.1")]
    [InlineData("2", "2", "31")]
    [InlineData("1", "1", "6")]
    public async Task Initialize_where_the_node_is_no_member(string major, string minor, string code)
    {
        var directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
        var path = Path.Combine(directory, "h.sock");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        var serving = SayFarewellAsync(listener, new Farewell(AisStatus.Unavailable, "no member"));

        var run = await NativeRun.OfAsync(NativeBuild.PathOf("refusals"), ["absent", major, minor], path, Patience, ShortLimit, ("CHECKPOINT_DEBUG", "1"));

        listener.Dispose();
        await serving;
        Directory.Delete(directory, recursive: true);
        Assert.Equal((0, $"saCkptInitialize {code}\n", $"libSaCkpt: {path}: no member (Initialize answers {code})\n"), (run.ExitCode, run.Out, run.Error));
    }

    [Fact(DisplayName = "What crosses the farewell of a host that restarts was not done: it is asked once more, in its time, and a change does not end in TIMEOUT")]
    public async Task Calls_that_cross_a_farewell()
    {
        var asked = new HashSet<Type>();
        await using var host = new FakeGateway(request => request.Command is not (Open or Attach) && asked.Add(request.Command.GetType())
            ? [new Farewell(AisStatus.TryAgain, "the host leaves"), null]
            : [Answered(request)]);

        var lines = await RunAsync(host.Path, "restart");

        Assert.Equal(["saCkptSectionCreate 1", "saCkptCheckpointClose 1", "saCkptFinalize 1"], lines);
        Assert.Equal([typeof(Change), typeof(Close)], asked);
        Assert.Equal(2, host.Received.OfType<Change>().Count());
    }

    [Fact(DisplayName = "What was being closed when its host died is not attached again: it would take the place of another program's handle, and close that")]
    public async Task A_close_that_is_lost()
    {
        await using var host = new FakeGateway(request => request.Command is Close ? null : [Answered(request)]);

        var lines = await RunAsync(host.Path, "restart");

        Assert.Equal(["saCkptSectionCreate 1", "saCkptCheckpointClose 1", "saCkptFinalize 1"], lines);
        Assert.Single(host.Received.OfType<Close>());
        Assert.Empty(host.Received.OfType<Attach>());
    }

    [Fact(DisplayName = "A change that was on its way when the node left the cluster ends in TIMEOUT, since it may be done all the same")]
    public async Task A_change_that_crosses_the_end()
    {
        await using var host = new FakeGateway(request => request.Command is Change
            ? [new Farewell(AisStatus.Unavailable, "the node has left the cluster"), null]
            : [Answered(request)]);

        var lines = await RunAsync(host.Path, "restart");

        Assert.Equal(["saCkptSectionCreate 5", "saCkptCheckpointClose 31", "saCkptFinalize 1"], lines);
    }

    [Theory(DisplayName = "So does a change that may be repeated; an open that creates nothing ends in UNAVAILABLE:")]
    [InlineData("create", "saCkptCheckpointOpen 5")]
    [InlineData("retain", "saCkptCheckpointRetentionDurationSet 5")]
    [InlineData("activate", "saCkptActiveReplicaSet 5")]
    [InlineData("open", "saCkptCheckpointOpen 31")]
    public async Task A_repeatable_call_that_crosses_the_end(string call, string answer)
    {
        var requests = 0;
        await using var host = new FakeGateway(request => ++requests > 1 ? [new Farewell(AisStatus.Unavailable, "the node has left the cluster"), null] : [Answered(request)]);

        Assert.Equal([answer], await RunAsync(host.Path, "cross", call));
    }

    [Fact(DisplayName = "So does a creation that was lost with one connection, when the node leaves the cluster at its next try")]
    public async Task A_creation_that_was_lost_before_the_end()
    {
        var requests = 0;
        await using var host = new FakeGateway(request => request.Command is not Open ? [Answered(request)] : ++requests switch
        {
            1 => [Answered(request)],
            2 => null,
            _ => [new Answer(request.Id, AisStatus.Unavailable, "the node has left the cluster")],
        });

        Assert.Equal(["saCkptCheckpointOpen 5"], await RunAsync(host.Path, "cross", "create"));
    }

    [Fact(DisplayName = "A node that left the cluster and is back: the old handles stay UNAVAILABLE, after Finalize and Initialize all is served")]
    public async Task A_node_that_comes_back()
    {
        var hasLeft = false;
        await using var host = new FakeGateway(request =>
        {
            if (hasLeft || request.Command is not SetActiveReplica)
                return [Answered(request)];
            hasLeft = true;
            return [Answered(request), new Farewell(AisStatus.Unavailable, "the node has left the cluster"), null];
        });

        var lines = await RunAsync(host.Path, "return");

        Assert.Equal(["poll 1", "saCkptActiveReplicaSet 31", "saCkptFinalize 1", "initialize 1", "saCkptActiveReplicaSet 1", "saCkptFinalize 1"], lines);
    }

    [Fact(DisplayName = "A refused Track is told and leaves nothing tracked; an iteration whose answer did not come answers NOT_EXIST")]
    public async Task Refusals()
    {
        var isRefused = true;
        await using var host = new FakeGateway(request =>
        {
            if (request.Command is Track { On: true } && isRefused)
            {
                isRefused = false;
                return [new Answer(request.Id, AisStatus.NoResources, "trackers")];
            }

            return request.Command is IterationNext ? [] : [Answered(request)];
        });

        var lines = await RunAsync(host.Path, "refuse");

        Assert.Equal(
            [
                "saCkptTrack 18", "saCkptTrackStop 12", "saCkptTrack 1", "saCkptTrackStop 1",
                "saCkptSectionIterationNext 5", "saCkptSectionIterationNext 12", "saCkptSectionIterationFinalize 1", "saCkptFinalize 1",
            ],
            lines);
    }

    [Fact(DisplayName = "What no host takes as one message is refused by the library before a byte of it is read or sent, however large")]
    public async Task Oversize()
    {
        var requests = new List<Command>();
        await using var host = new FakeGateway(request =>
        {
            requests.Add(request.Command);
            return [Answered(request)];
        });

        var lines = await RunAsync(host.Path, "oversize");

        Assert.Equal((6 * 3) + (9 * 2) + 1, lines.Length);
        Assert.Equal(9, lines.Count(line => line == "saCkptCheckpointRead 8"));
        Assert.Equal("saCkptFinalize 1", lines[^1]);
        Assert.All(lines[..^1].Where(line => line != "saCkptCheckpointRead 8"), line => Assert.EndsWith(" 18", line, StringComparison.Ordinal));
        Assert.IsType<Open>(Assert.Single(requests));
    }

    [Fact(DisplayName = "Without permission on the socket Initialize and calls answer LIBRARY, not TRY_AGAIN for ever, and CHECKPOINT_DEBUG says why")]
    [Trait("Category", "Long")]
    public async Task A_user_without_permission()
    {
        await using var host = new FakeGateway(request => request.Command is SetActiveReplica ? null : [Answered(request)]);

        var run = await NativeRun.OfAsync(
            NativeBuild.PathOf("refusals"), ["forbidden", OtherUser.Id], host.Path, Patience, ShortLimit, ("CHECKPOINT_DEBUG", "1"));

        Assert.Equal(
            (0, "initialize 2\ninitialize 2\nsaCkptActiveReplicaSet 5\nsaCkptCheckpointUnlink 2\nsaCkptFinalize 1\n"), (run.ExitCode, run.Out));
        var why = $"libSaCkpt: {host.Path}: Permission denied";
        Assert.Equal($"{why} (Initialize answers 2)\n{why} (Initialize answers 2)\n{why}{LostHost(2)}", run.Error);
    }

    [Fact(DisplayName = "A call that was lost with its connection ends in TIMEOUT, also when the next connections are forbidden")]
    [Trait("Category", "Long")]
    public async Task A_lost_call_without_permission()
    {
        await using var host = new FakeGateway(request => request.Command is SetActiveReplica ? null : [Answered(request)]);

        var run = await NativeRun.OfAsync(
            NativeBuild.PathOf("refusals"), ["forbidden", OtherUser.Id], host.Path, Patience, ("CHECKPOINT_TIMEOUT_MS", "2000"));

        Assert.Contains("saCkptActiveReplicaSet 5\nsaCkptCheckpointUnlink 2\n", run.Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "CHECKPOINT_DEBUG says once that the host of a running program is gone, and what its calls answer from then on")]
    public async Task A_host_that_dies()
    {
        var directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
        var path = Path.Combine(directory, "h.sock");
        await using var host = new FakeGateway(
            request =>
            {
                if (request.Command is not SetActiveReplica)
                    return [Answered(request)];
                File.Delete(path);
                return null;
            },
            path);

        var run = await NativeRun.OfAsync(NativeBuild.PathOf("refusals"), ["gone"], path, Patience, ShortLimit, ("CHECKPOINT_DEBUG", "1"));

        Directory.Delete(directory, recursive: true);
        Assert.Equal("saCkptActiveReplicaSet 5\nsaCkptCheckpointUnlink 6\nsaCkptFinalize 1\n", run.Out);
        Assert.Equal($"libSaCkpt: {path}: No such file or directory{LostHost(6)}", run.Error);
    }

    [Theory(DisplayName = "CHECKPOINT_DEBUG says why a host answers TRY_AGAIN, in one line however often it does; without it nothing is said")]
    [InlineData("1")]
    [InlineData("")]
    public async Task A_host_that_does_not_serve(string debug)
    {
        await using var host = new FakeGateway(
            request => [request.Command is Open ? Answered(request) : new Answer(request.Id, AisStatus.TryAgain, "no view\nserves")]);

        var run = await NativeRun.OfAsync(NativeBuild.PathOf("refusals"), ["gone"], host.Path, Patience, ShortLimit, ("CHECKPOINT_DEBUG", debug));

        Assert.Equal(debug.Length == 0 ? "" : $"libSaCkpt: {host.Path}: no view?serves (the host answers 6)\n", run.Error);
    }

    [Fact(DisplayName = "At a host before release 0.9 Initialize answers VERSION, and CHECKPOINT_DEBUG names the host and the step")]
    public async Task An_old_host()
    {
        await using var host = new FakeGateway(request => [Answered(request)]) { Greeting = () => FakeGateway.OldWelcome };

        var run = await NativeRun.OfAsync(
            NativeBuild.PathOf("refusals"), ["absent", "2", "2"], host.Path, Patience, ("CHECKPOINT_DEBUG", "1"));

        Assert.Equal("saCkptInitialize 3\n", run.Out);
        Assert.Equal($"libSaCkpt: {host.Path}: {Client.OldHostTests.Refusal} (Initialize answers 3)\n", run.Error);
    }

    [Fact(DisplayName = "When its host comes back with a release before 0.9, a program's calls answer VERSION, and none is sent")]
    public async Task A_host_that_comes_back_old()
    {
        var welcomes = 0;
        await using var host = new FakeGateway(request => request.Command is SetActiveReplica ? null : [Answered(request)])
        {
            Greeting = () => ++welcomes == 1 ? FakeGateway.Welcome : FakeGateway.OldWelcome,
        };
        (string, string)[] settings = [("CHECKPOINT_TIMEOUT_MS", "1000"), ("CHECKPOINT_DEBUG", "1")];

        var run = await NativeRun.OfAsync(NativeBuild.PathOf("refusals"), ["gone"], host.Path, Patience, settings);

        Assert.Equal("saCkptActiveReplicaSet 5\nsaCkptCheckpointUnlink 3\nsaCkptFinalize 1\n", run.Out);
        Assert.Equal($"libSaCkpt: {host.Path}: {Client.OldHostTests.Refusal} (the host answers 3)\n", run.Error);
        Assert.IsType<SetActiveReplica>(host.Received.Last());
    }

    [Fact(DisplayName = "A socket path that no kernel takes answers LIBRARY, too")]
    public async Task A_path_that_is_too_long() =>
        Assert.Equal(["saCkptInitialize 2"], await RunAsync("/" + new string('x', 200), "absent", "2", "2"));

    [Theory(DisplayName = "A host that lets only its group in says so: Initialize answers LIBRARY to clients of both majors")]
    [InlineData("2", "2")]
    [InlineData("1", "1")]
    public async Task A_host_that_lets_nobody_in(string major, string minor)
    {
        var directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
        var path = Path.Combine(directory, "h.sock");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        var serving = SayFarewellAsync(listener, new Farewell(AisStatus.Access, "not of the group"));

        var lines = await RunAsync(path, "absent", major, minor);

        listener.Dispose();
        await serving;
        Directory.Delete(directory, recursive: true);
        Assert.Equal(["saCkptInitialize 2"], lines);
    }

    private static string LostHost(int answer) =>
        $": this program has lost its host. Until it has it again calls answer {answer} when their time is over, and 5 if they had been sent\n";

    /// <summary>Says farewell once the active replica is set, and serves nobody afterwards. An open without attributes is never answered.</summary>
    private static Func<Request, IEnumerable<IMessage?>?> Leaving()
    {
        var hasLeft = false;
        return request =>
        {
            if (hasLeft)
                return null;
            if (request.Command is Open { Attributes: null })
                return [];
            hasLeft = request.Command is SetActiveReplica;
            return hasLeft ? [Answered(request), new Farewell(AisStatus.Unavailable, "the node has left the cluster"), null] : [Answered(request)];
        };
    }

    private static Answer Answered(Request request) => new(request.Id, AisStatus.Ok, Body: request.Command switch
    {
        Open open => new Opened(3, new IncarnationId(Guid.NewGuid()), open.Attributes!),
        Attach attach => new Opened(3, attach.Incarnation, new CreationAttributes(CreationFlags.WriteAllReplicas, 8192, 0, 8, 1024, 32)),
        IterationInitialize => new IterationOpened(4),
        TrackAndCompare => new Tracked(0, []),
        ScanLocal => new Data([new byte[sizeof(uint)]]),
        _ => null,
    });

    private static async Task SayFarewellAsync(Socket listener, Farewell farewell)
    {
        try
        {
            while (true)
            {
                await using var stream = new NetworkStream(await listener.AcceptAsync(), ownsSocket: true);
                await stream.WriteAsync(GatewayFrame.Preamble(SessionProtocol.Version));
                await new FrameWriter(stream).WriteAsync(farewell, default);
                await stream.ReadExactlyAsync(new byte[GatewayFrame.PreambleBytes + 1]); // What it says is read, so that the farewell is not lost.
            }
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private static async Task<string[]> RunAsync(string socket, params string[] arguments)
    {
        // The limit also binds calls that must succeed, so only a program that waits for its end gets it.
        (string, string)[] limit = arguments is ["leave", "1", _] or ["refuse"] or ["absent", ..] ? [ShortLimit] : [];
        var run = await NativeRun.OfAsync(
            NativeBuild.PathOf("refusals"), arguments, socket, Patience, [.. limit, ("CHECKPOINT_PROFILE", "strict")]);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        return run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
