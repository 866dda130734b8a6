using System.Text.RegularExpressions;

namespace Checkpoint.Trials.Partitions;

/// <summary>Makes the link of one machine of <see cref="PartitionNetwork"/> bad without cutting it. Each method returns the repair.</summary>
public static partial class BadLinks
{
    public delegate Task Repair();

    /// <summary>Whether the programs for <see cref="DelayAsync"/> are installed.</summary>
    public static bool CanDelay => IsInstalled("vde_switch") && IsInstalled("wirefilter");

    /// <summary>In each direction.</summary>
    public static Task<Repair> LoseAsync(int machine, int percent) => DropAsync(machine, $"numgen random mod 100 < {percent}");

    public static Task<Repair> DropLargePacketsAsync(int machine) => DropAsync(machine, "ip length > 1400");

    /// <summary>As a firewall does that restarts, it drops the packets of some connections for 0.1 s, and then resets them.</summary>
    /// <param name="filter">In the syntax of ss.</param>
    public static async Task DropAndResetAsync(int machine, string filter)
    {
        // The resets pass, or the other ends would learn of them only when they next retransmit.
        var matches = MatchesOf(await ConnectionsAsync(machine, filter));
        var repair = await DropAsync(machine, [.. matches.Select(match => $"{match} tcp flags & rst == 0")]);
        await Task.Delay(TimeSpan.FromSeconds(0.1), TimeProvider.System);
        await PartitionNetwork.InsideAsync(machine, ["ss", "--kill", "--tcp", "state", "established", filter], CancellationToken.None);
        await repair();
    }

    /// <summary>As a firewall does that has lost their state. New connections pass.</summary>
    public static Task<Repair> ForgetAsync(int machine, IEnumerable<Connection> connections) => DropAsync(machine, [.. MatchesOf(connections)]);

    /// <param name="filter">In the syntax of ss.</param>
    /// <param name="onlyIdle">Only those on which nothing was sent for a second. Of a link, that is the one for large messages.</param>
    public static async Task<List<Connection>> ConnectionsAsync(int machine, string filter, bool onlyIdle = false)
    {
        var table = await PartitionNetwork.InsideAsync(machine, ["ss", "-HOtni", "state", "established", filter], CancellationToken.None);
        var lines = ConnectionLine().Matches(table).Where(line => !onlyIdle || IdleForASecond().IsMatch(line.Value));
        return [.. lines.Select(line => new Connection(line.Groups[1].Value, line.Groups[2].Value))];
    }

    /// <summary>In each direction.</summary>
    public static async Task<Repair> NarrowAsync(int machine, int kilobits)
    {
        await PartitionNetwork.SlowAsync(machine, kilobits, CancellationToken.None);
        await RunAsync($"tc qdisc add dev to{machine} root tbf rate {kilobits}kbit burst 10k latency 2s");
        return () => Task.WhenAll(PartitionNetwork.HurryAsync(machine, CancellationToken.None), RunAsync($"tc qdisc del dev to{machine} root"));
    }

    /// <summary>The machine's link leads through wirefilter, because not every kernel has netem.</summary>
    /// <param name="milliseconds">Added to each round trip.</param>
    /// <param name="directory">For the sockets of the switch.</param>
    public static async Task<Repair> DelayAsync(int machine, int milliseconds, string directory)
    {
        var (near, far) = ($"near{machine}", $"far{machine}");
        var sockets = Path.GetFullPath(Path.Combine(directory, $"vde{machine}"));
        await RunAsync(
            $"ip link add slow{machine} up type bridge",
            $"ip tuntap add {near} mode tap",
            $"ip tuntap add {far} mode tap",
            $"ip link set {near} master slow{machine} up",
            $"ip link set {far} master bridge up");
        var hub = new ChildProgram(["vde_switch", "--hub", "--tap", near, "--sock", sockets]);
        await ForwardingAsync(near);
        await Wait.ForAsync("vde_switch", () => Task.FromResult(Path.Exists($"{sockets}/ctl")), TimeSpan.FromMinutes(1), CancellationToken.None);
        var filter = new ChildProgram(["wirefilter", "-v", $"{sockets}:tap://{far}", "-d", $"{milliseconds / 2}"]);
        await ForwardingAsync(far);
        await RunAsync($"ip link set to{machine} master slow{machine}");
        return async () =>
        {
            filter.Dispose();
            hub.Dispose();
            await RunAsync($"ip link set to{machine} master bridge", $"ip link del {far}", $"ip link del {near}", $"ip link del slow{machine}");
            Directory.Delete(sockets, recursive: true);
        };
    }

    /// <summary>Nothing passes between any two machines.</summary>
    public static async Task<Repair> StopSwitchAsync(int machines)
    {
        await IsolateAsync("on");
        return () => IsolateAsync("off");

        Task IsolateAsync(string state) =>
            Task.WhenAll(Enumerable.Range(1, machines).Select(machine => RunAsync($"bridge link set dev to{machine} isolated {state}")));
    }

    /// <summary>Receivers drop the packets, because a sender would notice that its own kernel has dropped one.</summary>
    private static async Task<Repair> DropAsync(int machine, params string[] matches)
    {
        var address = PartitionNetwork.AddressOf(machine);
        var rules = string.Concat(matches.Select(match => $"ip saddr {address} {match} drop; ip daddr {address} {match} drop; "));
        var table = $"table ip bad{machine}";
        await EverywhereAsync($"{table} {{ chain in {{ type filter hook input priority 0; iif lo accept; {rules}}}; }}");
        return () => EverywhereAsync($"delete {table}");

        static Task EverywhereAsync(string rule) => Task.WhenAll(
            ProgramRun.TextOfAsync("", ["nft", rule], CancellationToken.None),
            ProgramRun.TextOfAsync("", ["ip", "-all", "netns", "exec", "nft", rule], CancellationToken.None));
    }

    private static IEnumerable<string> MatchesOf(IEnumerable<Connection> connections) =>
        connections.SelectMany(one => new[] { $"tcp sport {one.Own} tcp dport {one.Other}", $"tcp sport {one.Other} tcp dport {one.Own}" });

    private static bool IsInstalled(string program) =>
        Environment.GetEnvironmentVariable("PATH")!.Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));

    private static Task ForwardingAsync(string port) => Wait.ForAsync(
        $"the bridge to use {port}",
        async () =>
        {
            var state = await ProgramRun.TextOfAsync("", ["bridge", "link", "show", "dev", port], CancellationToken.None);
            return state.Contains("forwarding", StringComparison.Ordinal);
        },
        TimeSpan.FromMinutes(1),
        CancellationToken.None);

    private static async Task RunAsync(params string[] commands)
    {
        foreach (var command in commands)
            await ProgramRun.TextOfAsync("", command.Split(' '), CancellationToken.None);
    }

    [GeneratedRegex(@"^\d+\s+\d+\s+\S+:(\d+)\s+\S+:(\d+)\s.*$", RegexOptions.Multiline)]
    private static partial Regex ConnectionLine();

    [GeneratedRegex(@"lastsnd:\d{4}")]
    private static partial Regex IdleForASecond();

    /// <summary>The ports of a TCP connection.</summary>
    public sealed record Connection(string Own, string Other);
}
