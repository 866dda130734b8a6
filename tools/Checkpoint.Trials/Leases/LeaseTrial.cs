using Checkpoint.Trials.Upgrades;

namespace Checkpoint.Trials.Leases;

/// <summary>In each duel one process holds a lease, another keeps asking for it, and a fault strikes.</summary>
public sealed class LeaseTrial(TrialOptions options) : AkkaTrial(options)
{
    private const int ShortTimeout = 4;

    /// <summary>The hosts must be back while the owners still hold their leases.</summary>
    private const int RestartTimeout = 30;

    private int _count;

    protected override async Task RunScenarioAsync()
    {
        (string Name, Func<Node, Node, Task> Run)[] all =
        [
            ("partition", PartitionAsync), ("pause", PauseOwnerAsync), ("clocks", ClocksAsync), ("shortage", ShortageAsync),
            ("restart", RestartAsync), ("restore", RestartAsync), ("previous", BesidePreviousAsync),
        ];
        foreach (var (name, run) in Options.Choice("cases", all, one => one.Name))
        {
            Report.Say($"== {name}");
            await StepAsync(name, async () =>
            {
                var level = name == "restore" ? "background" : "memory";
                await StartAsync(CreateHosts(Site.In(name).With("checkpoint.faults.enabled=on", $"checkpoint.store.level={level}")));
                var timeout = name is "restart" or "restore" ? RestartTimeout : ShortTimeout;

                // The old package comes first, so that it creates the checkpoint.
                var one = await StartNodeAsync(Hosts[0], timeout, isOld: name == "previous");
                await AskAsync(one.Program, "want first");
                await run(one, await StartNodeAsync(Hosts[1], timeout));
            });
        }
    }

    private async Task PartitionAsync(Node one, Node other)
    {
        await CutAsync("the owner is cut off", one, other);
        var duel = await BeginAsync(one, other);
        Hosts[0].Stop();
        await UntilHeldAsync(other, duel.Lease);
        Hosts[0].Continue();
        await JudgeAsync("the owner's host falls silent", duel);
    }

    private async Task<Duel> CutAsync(string what, Node owner, Node rival)
    {
        var duel = await BeginAsync(owner, rival);
        owner.Link.Cut();
        await UntilHeldAsync(rival, duel.Lease);
        owner.Link.Heal();
        await JudgeAsync(what, duel);
        return duel;
    }

    private async Task PauseOwnerAsync(Node owner, Node rival)
    {
        var duel = await BeginAsync(owner, rival);
        owner.Program.Send(Signal.Stop);
        await UntilHeldAsync(rival, duel.Lease);
        owner.Program.Send(Signal.Cont);
        await JudgeAsync("the owner pauses beyond the timeout", duel);
    }

    private async Task ClocksAsync(Node one, Node other)
    {
        foreach (var seconds in (int[])[60, -60])
        {
            await AskAsync(one.Program, $"clock {-seconds}");
            await AskAsync(other.Program, $"clock {seconds}");
            var what = $"owner {-seconds:+0;-0} s, hosts and rival {seconds:+0;-0} s";
            await KeepAsync(what, one, other, "clock-offset", $"{seconds * 1000}");
        }

        await CutAsync("that owner is cut off", one, other);
    }

    private async Task ShortageAsync(Node one, Node other)
    {
        var duel = await BeginAsync(one, other);
        await AskAsync(one.Program, $"block {ShortTimeout + 1}");
        await JudgeAsync("the owner's thread pool is blocked", duel, mustKeep: true);
        await KeepAsync("the hosts have no memory", one, other, "no-memory", "on");
        await CutAsync("an owner takes a new lease at those hosts, and is cut off", one, other);
    }

    private async Task KeepAsync(string what, Node owner, Node rival, string fault, string value)
    {
        var duel = await BeginAsync(owner, rival);
        await InjectAsync(fault, value);
        await PauseAsync(ShortTimeout + 1);
        await JudgeAsync(what, duel, mustKeep: true);
    }

    private async Task RestartAsync(Node one, Node other)
    {
        var third = await StartNodeAsync(Hosts[2], RestartTimeout);
        var cutOff = await BeginAsync(one, other);
        var connected = await BeginAsync(third, other);
        one.Link.Cut();
        foreach (var host in Hosts)
            host.Kill();
        var seconds = await SecondsOfAsync(() => StartAsync(Hosts));
        Report.Check(await HoldsAsync(one, cutOff.Lease), $"all hosts are back after {seconds:0.0} s, which must be within the lease");
        await UntilHeldAsync(other, cutOff.Lease);
        one.Link.Heal();
        await JudgeAsync("the owner is cut off", cutOff);
        await JudgeAsync("the owner reconnects", connected, mustKeep: true);
    }

    private async Task BesidePreviousAsync(Node previous, Node current)
    {
        (string Who, Node Owner, Node Rival)[] pairs =
            [($"an owner with {EarlierRelease.Name}", previous, current), ($"an owner beside {EarlierRelease.Name}", current, previous)];
        foreach (var (who, owner, rival) in pairs)
        {
            var cut = await CutAsync($"{who} is cut off", owner, rival);

            // Nothing that the former owner has left may keep it from taking the lease again.
            await AskAsync(rival.Program, $"release {cut.Lease}");
            await UntilHeldAsync(owner, cut.Lease);
            await JudgeAsync($"{who} takes its lease back", cut);

            await PauseOwnerAsync(owner, rival);
            var duel = await BeginAsync(owner, rival);
            await AskAsync(owner.Program, $"release {duel.Lease}");
            await UntilHeldAsync(rival, duel.Lease);
            await JudgeAsync($"{who} releases", duel);
        }
    }

    private async Task<Node> StartNodeAsync(TrialHost host, int timeout, bool isOld = false)
    {
        _count++;
        var socket = Path.Combine(Site.Directory, $"link{_count}");
        var link = Own(new SocketProxy(socket, host.Socket));
        var times = $"heartbeat-timeout = {timeout}s, heartbeat-interval = 500ms";
        return new Node(await StartNodeAsync(isOld, "--socket", socket, "--lease", times), link);
    }

    private async Task InjectAsync(string fault, string value)
    {
        foreach (var host in Hosts)
        {
            await using var client = await CheckpointClient.ConnectAsync(host.QuietOptions, Cancel);
            await client.Calls.CallAsync(new SessionProtocol.InjectFault(fault, value), Cancel);
        }
    }

    private async Task<Duel> BeginAsync(Node owner, Node rival)
    {
        _count++;
        var lease = $"lease{_count}";
        await AskAsync(owner.Program, $"want {lease}");
        await UntilHeldAsync(owner, lease);
        await AskAsync(rival.Program, $"want {lease}");
        return new Duel(lease, owner, rival);
    }

    private Task UntilHeldAsync(Node node, string lease) => Wait.ForAsync(lease, () => HoldsAsync(node, lease), Patience, Cancel);

    private static async Task<bool> HoldsAsync(Node node, string lease) => bool.Parse(await AskAsync(node.Program, $"holds {lease}"));

    private async Task JudgeAsync(string what, Duel duel, bool mustKeep = false)
    {
        // A former owner gets time to make a mistake.
        await PauseAsync(1);
        var owned = await PeriodsAsync(duel.Owner, duel.Lease);
        var taken = await PeriodsAsync(duel.Rival, duel.Lease);
        if (mustKeep)
        {
            var isKept = await HoldsAsync(duel.Owner, duel.Lease) && owned.Length == 1 && taken.Length == 0;
            Report.Check(isKept, $"{what}: periods with the lease: owner {owned.Length}, rival {taken.Length}");
            return;
        }

        var gap = owned.SelectMany(_ => taken, (one, other) => Math.Max(other[0] - one[1], one[0] - other[1])).Min();
        Report.Check(gap > 0, $"{what}: {(double)gap / Stopwatch.Frequency:0.000} s between the two owners");
    }

    private static async Task<long[][]> PeriodsAsync(Node node, string lease)
    {
        var timestamps = await AskAsync(node.Program, $"periods {lease}");
        return [.. timestamps.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(long.Parse).Chunk(2)];
    }

    private sealed record Node(ChildProgram Program, SocketProxy Link);

    private sealed record Duel(string Lease, Node Owner, Node Rival);
}
