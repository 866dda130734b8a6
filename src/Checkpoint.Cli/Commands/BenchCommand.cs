using System.CommandLine;
using Checkpoint.Client;
using Checkpoint.Cli.Bench;
using Checkpoint.Cli.Native;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>Measures the cluster as an application would feel it.</summary>
public static class BenchCommand
{
    /// <summary>The client takes no longer one.</summary>
    private static readonly TimeSpan JoinMax = TimeSpan.FromMinutes(10);

    public static Command Build(CommandTree tree)
    {
        var quick = new Option<bool>("--quick") { Description = "Take about a minute: 64 B and 16 KiB, with 1 and 64 calls in flight" };
        var contact = new Option<string[]>("--contact")
        {
            Description = "A host's remoting address to join through; may be repeated [default: what 'checkpoint status' shows]",
            HelpName = "HOST:PORT",
            AllowMultipleArgumentsPerToken = false,
        };
        var hostname = new Option<string>("--hostname")
        {
            Description = "This machine's address as the hosts reach it",
            HelpName = "ADDRESS",
            DefaultValueFactory = _ => "127.0.0.1",
        };
        var native = new Option<bool>("--c") { Description = "Measure through the C library; builds a C program first", Hidden = !tree.HasCheckout };
        var command = new Command(
            "bench", "Measures writes, reads, section create and delete, open and close, iteration; progress on standard error (a full run takes about 4 minutes)")
        {
            quick, native, contact, hostname,
        };
        var peers = new PeersBench();
        peers.AddTo(command, isHidden: !tree.HasCheckout);
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            if (peers.IsAsked(parsed))
                return await peers.RunAsync(invocation, parsed, cancel);
            var plan = parsed.GetValue(quick) ? BenchPlan.Quick : BenchPlan.Full;
            await (parsed.GetValue(native)
                ? RunNativeAsync(invocation, plan, cancel)
                : RunAsync(invocation, plan, parsed.GetValue(contact) ?? [], parsed.GetRequiredValue(hostname), cancel));
            return ExitCode.Ok;
        });
        return command;
    }

    private static async Task RunAsync(Invocation invocation, BenchPlan plan, IReadOnlyList<string> contacts, string hostname, CancellationToken cancel)
    {
        var clock = invocation.Terminal.Clock;
        var startedAt = clock.GetTimestamp();
        var socket = "";
        if (contacts.Count == 0)
            (contacts, socket) = await ContactsAsync(invocation, cancel);

        var patience = TimeSpan.FromTicks(Math.Min(AisTime.ToTimeSpan(invocation.Budget.Total).Ticks, JoinMax.Ticks));
        invocation.Terminal.Error.WriteLine($"joining {string.Join(", ", contacts)} ...");
        await using var cluster = await ClusterBench.ConnectAsync(contacts, socket, hostname, invocation.Host.Proof, patience, clock, cancel);
        var node = cluster.Node;
        var progress = new BenchProgress(invocation.Terminal, BenchRunner.StepsOf(plan));
        var runName = $"bench-{Guid.NewGuid():N}";
        var (measurements, flatness) = await new BenchRunner(cluster, plan, runName, clock, progress).RunAsync(cancel);
        Write(invocation, new BenchReport(plan.IsQuick, node, contacts, clock.GetElapsedTime(startedAt), measurements, flatness));
    }

    /// <summary>The C library knows one way to a host: its socket.</summary>
    private static async Task RunNativeAsync(Invocation invocation, BenchPlan plan, CancellationToken cancel)
    {
        var programs = await NativePrograms.BuildAsync(invocation.Terminal, cancel);
        var startedAt = invocation.Terminal.Clock.GetTimestamp();
        string node, socket;
        await using (var link = await ConnectAsync(invocation.Terminal, invocation.ConnectHereAsync, cancel))
            (node, socket) = (link.HostName, link.SocketPath);
        var progress = new BenchProgress(invocation.Terminal, NativeBench.StepsOf(plan));
        var (measurements, flatness) = await new NativeBench(programs, plan, progress).RunAsync($"bench-{Guid.NewGuid():N}", socket, cancel);
        Write(invocation, new BenchReport(plan.IsQuick, node, [socket], invocation.Terminal.Clock.GetElapsedTime(startedAt), measurements, flatness));
    }

    private static void Write(Invocation invocation, BenchReport report)
    {
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, report.ToJson(), BenchShapes.Default.BenchJson);
        else
            report.WriteText(invocation.Terminal.Out, invocation.Terminal.Style);
    }

    /// <summary>The nodes that the local host sees as good, and its socket.</summary>
    private static async Task<(IReadOnlyList<string> Contacts, string Socket)> ContactsAsync(Invocation invocation, CancellationToken cancel)
    {
        await using var link = await ConnectAsync(invocation.Terminal, invocation.ConnectAsync, cancel);
        var status = await link.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        string[] contacts = [.. status.Nodes.Where(node => node.InView && node.Reachability == "reachable").Select(node => node.Host.Address)];
        return contacts.Length > 0
            ? (contacts, link.IsLocal ? link.SocketPath : "")
            : throw new CliFailure(ExitCode.Refused, $"{status.NodeName} knows no reachable node in its view", "'checkpoint status' shows the nodes");
    }

    private static async Task<Connection.HostLink> ConnectAsync(Terminal terminal, Func<CancellationToken, Task<Connection.HostLink>> connect, CancellationToken cancel)
    {
        try
        {
            return await connect(cancel);
        }
        catch (CliFailure none) when (none.ExitCode == ExitCode.Unreachable)
        {
            throw new CliFailure(
                none.ExitCode,
                none.Message,
                Checkout.IsPresent(terminal)
                    ? "'./run.sh --keep' starts three hosts here, then './checkpoint bench'; for hosts elsewhere: './checkpoint bench --contact HOST:PORT --hostname MY-ADDRESS'"
                    : "'checkpoint serve --hosts 3' starts three hosts here; for hosts elsewhere: 'checkpoint bench --contact HOST:PORT --hostname MY-ADDRESS'",
                none.Status);
        }
    }
}
