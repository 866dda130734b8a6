using System.Diagnostics;
using System.Globalization;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Trials.Mirrors;

/// <summary>Measures a mirror under random writes of 256 bytes, and checks that its troubles cost the hosts nothing.</summary>
public sealed class MirrorTrial(TrialOptions options) : TwoSiteTrial(options)
{
    private const int UsualRate = 2000;
    private const int UsualDepth = 10;
    private const int FullDepth = 500;

    private static readonly string Value = new('v', 256);

    private volatile string _phase = "";
    private volatile bool _isAtFullRate;
    private int _keys;

    private int Seconds => Options.Number("seconds");

    /// <summary>Both directions of the link between the sites.</summary>
    private static double LinkMegabytes => File.ReadLines("/proc/net/dev")
        .Select(line => line.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries))
        .Where(fields => fields[0] == $"to{FarMachine}")
        .Sum(fields => double.Parse(fields[1], CultureInfo.InvariantCulture) + double.Parse(fields[9], CultureInfo.InvariantCulture)) / 1e6;

    protected override async Task RunSitesAsync()
    {
        (string Name, Func<Task> Run)[] cases = [("figures", FiguresAsync), ("troubles", TroublesAsync), ("memory", MemoryAsync), ("joins", JoinsAsync)];
        foreach (var (name, run) in Options.Choice("cases", cases, one => one.Name))
            await StepAsync(name, run);
    }

    private static int ThreadsOf(TrialHost host) => Directory.GetDirectories($"/proc/{host.Pid}/task").Length;

    private static long MemoryOf(TrialHost host) => host.StatusBytes("RssAnon:") >> 20;

    private async Task FiguresAsync()
    {
        await CreateFirstSiteAsync("figures");
        await StartInTurnAsync(Hosts);
        await FillAsync(Options.Number("sections"));
        await UnderLoadAsync(async () =>
        {
            await PauseAsync(Seconds); // The runtime optimizes the hosts' code meanwhile.
            var without = await MeasureAsync("without a mirror", hasMirror: false);
            await StartMirrorAsync();
            Report.Figure("first copy, s", await SecondsOfAsync(() => UntilAsync("the first copy", report => report.HasRound)));
            Report.Figure("then until the lag is below 3 s, s", await SecondsOfAsync(() => CaughtUpAsync(lagMax: 3)));
            await PauseAsync(Seconds / 2.0);
            var with = await MeasureAsync("with a mirror");
            var sender = await SenderAsync();
            Report.Figure("the sender's added CPU, % of a core", with[sender] - without[sender]);
            Report.Figure("the mirror's CPU, % of a core", with[Mirror]);
            await MeasureCutAsync();
            _isAtFullRate = true;
            for (var period = 1; period <= Options.Number("periods"); period++)
                await MeasureAsync($"at the full rate, period {period}");
            _isAtFullRate = false;
        });

        foreach (var host in Hosts)
            host.Kill();
        var target = await StartSecondSiteAsync(LoopbackPorts.Free(TrialSite.Hosts));
        Report.Figure("promotion, s", await SecondsOfAsync(async () => Report.Say(await PromoteAsync(target, "--force", "--yes"))));
    }

    private async Task MeasureCutAsync()
    {
        await PartitionNetwork.CutAsync(Cut, Cancel);
        await PauseAsync(Options.Number("cut"));
        await PartitionNetwork.HealAsync(Cut, Cancel);
        var before = LinkMegabytes;
        Report.Figure("first current round after the cut, s", await SecondsOfAsync(() => CaughtUpAsync(lagMax: 3)));
        Report.Figure("on the link until then, MB", LinkMegabytes - before);
    }

    /// <returns>The CPU of each process, in percent of a core.</returns>
    private async Task<Dictionary<TrialHost, double>> MeasureAsync(string phase, bool hasMirror = true)
    {
        var cpu = Hosts.Concat(hasMirror ? [Mirror] : []).ToDictionary(host => host, host => host.Usage.Cpu);
        var link = LinkMegabytes;
        var writes = Report.Total("writes");
        var since = Stopwatch.StartNew();
        _phase = phase;
        while (since.Elapsed.TotalSeconds < Seconds)
        {
            await PauseAsync(0.07);
            if (hasMirror)
                Report.Sample($"lag {phase}, s", (await ReportAsync()).LagSeconds);
        }

        _phase = "";
        var time = since.Elapsed;
        Report.Say($"{phase}: {(Report.Total("writes") - writes) / time.TotalSeconds:0} writes/s, {(LinkMegabytes - link) / time.TotalSeconds:0.00} MB/s; "
            + string.Join(", ", cpu.Keys.Select(host => $"{host.Name} {MemoryOf(host)} MiB")));
        return cpu.ToDictionary(one => one.Key, one => 100 * ((one.Key.Usage.Cpu - one.Value) / time));
    }

    /// <summary>The hosts are filled until they refuse new keys, and every overwrite must then succeed.</summary>
    private async Task TroublesAsync()
    {
        await CreateFirstSiteAsync("troubles", "checkpoint.replication.memory-max=32MiB");
        await StartInTurnAsync(Hosts);
        await FillAsync(int.MaxValue);
        Directory.CreateDirectory(MirrorFolder);
        await ProgramRun.TextOfAsync("", ["mount", "-t", "tmpfs", "-o", "size=128m", "tmpfs", MirrorFolder], Cancel);
        await StartMirrorAsync();
        await UnderLoadAsync(async () =>
        {
            await CaughtUpAsync(lagMax: 3);
            await TroubleAsync("cut off", () => PartitionNetwork.CutAsync(Cut, Cancel), () => PartitionNetwork.HealAsync(Cut, Cancel));
            await TroubleAsync("frozen", () => Task.Run(Mirror.Stop), () => Task.Run(Mirror.Continue));
            await TroubleAsync("out of disk", FillDiskAsync, () => Task.Run(() => File.Delete(Path.Combine(MirrorFolder, "filler"))));
            await TroubleAsync("behind 4 Mbit/s", () => SetLinkAsync(4), async () =>
            {
                await CaughtUpAsync();
                Report.Say($"at 4 Mbit/s, rounds complete; {(await ReportAsync()).Text}");
                await SetLinkAsync(100);
            });
            await RejoinAsync("healthy", Hosts[1]);
            await RejoinAsync("healthy", Hosts[2]);
            await CaughtUpAsync(lagMax: 3);
        });
    }

    /// <summary>A failed commit frees the store's reserve, so the disk is filled again and again.</summary>
    private Task FillDiskAsync() => Wait.ForAsync(
        "a failed save",
        async () =>
        {
            await ProgramRun.OfAsync("", ["sh", "-c", "cat /dev/zero >>\"$0/filler\"", MirrorFolder], Cancel);
            return (await ReportAsync()).State == MirrorState.DiskFailing;
        },
        Patience,
        Cancel);

    private async Task TroubleAsync(string trouble, Func<Task> begin, Func<Task> end)
    {
        var sender = await SenderAsync();
        await begin();
        await Task.WhenAll(PauseAsync(Seconds), RejoinAsync(trouble, Hosts.Last(host => host != sender)));
        var status = await ProgramRun.TextOfAsync(Hosts[0].Socket, [Tool, "status"], Cancel);
        Report.Say($"{trouble}: {status.Split('\n').FirstOrDefault(line => line.StartsWith("mirror ", StringComparison.Ordinal))}");
        await end();
        await CaughtUpAsync(lagMax: 3);
    }

    private async Task RejoinAsync(string trouble, TrialHost host)
    {
        await LeaveAsync(host);
        Report.Figure($"a host's start while the mirror is {trouble}, s", await SecondsOfAsync(() => StartAsync(host)));
    }

    /// <summary>The hosts have room for their content, but not for the second copy that a frozen mirror's snapshots would become.</summary>
    private async Task MemoryAsync()
    {
        await CreateFirstSiteAsync("memory");
        var small = Path.Combine(Site.Directory, "meminfo");
        await File.WriteAllLinesAsync(small, File.ReadLines("/proc/meminfo").Skip(1).Prepend($"MemTotal: {600 << 10} kB"), Cancel);
        foreach (var host in Hosts)
            host.Command = ["unshare", "--mount", "sh", "-c", "mount --bind \"$0\" /proc/meminfo && exec \"$@\"", small, .. host.Command];
        await StartInTurnAsync(Hosts);
        await FillAsync(600_000);
        await StartMirrorAsync();
        await CaughtUpAsync();
        var sender = await SenderAsync();
        Mirror.Stop();
        _isAtFullRate = true;
        await UnderLoadAsync(async () =>
        {
            using var creator = await ConnectAsync(0);
            for (var count = 0; count < 20 * Seconds; count++)
            {
                Expect(await creator.PipelineAsync(["SET", $"new{count}", Value]));
                Report.Sample("the sender's memory, MiB", MemoryOf(sender));
                Report.Sample("another host's memory, MiB", MemoryOf(Hosts[1]));
                await PauseAsync(0.05);
            }
        });
        _isAtFullRate = false;
        Report.Check(sender.LineWith("too little memory for the snapshots") is not null, "the sender has given its snapshots up");
        Mirror.Continue();
        await CaughtUpAsync();
    }

    private async Task JoinsAsync()
    {
        await CreateFirstSiteAsync("joins", "checkpoint.faults.enabled=on", "checkpoint.mirror.port=4714");
        await StartAsync(Hosts);
        await FillAsync(2000);
        await StartMirrorAsync();
        await CaughtUpAsync();
        TrialHost[] sides = [await SenderAsync(), Mirror];
        var count = Options.Number("joins");
        List<(int Threads, long Memory)[]> usage = [];
        for (var join = 1; join <= count; join++)
        {
            await PartitionNetwork.InsideAsync(FarMachine, ["ss", "--kill", "--tcp", "dport = :4714"], Cancel);
            await UntilAsync("the next join", _ => File.ReadLines(Mirror.LogFile).Count(line => line.Contains("saved a round", StringComparison.Ordinal)) > join);
            usage.Add([.. sides.Select(side => (ThreadsOf(side), MemoryOf(side)))]);
        }

        // The lowest figure of each quarter leaves out garbage that was not yet collected.
        foreach (var (index, side) in sides.Index())
        {
            var quarters = usage.Select(both => both[index]).Chunk((count + 3) / 4)
                .Select(quarter => (Threads: quarter.Min(one => one.Threads), Memory: quarter.Min(one => one.Memory))).ToList();
            var isLevel = quarters[^1].Threads <= quarters[1].Threads + 4 && quarters[^1].Memory <= quarters[1].Memory + 16;
            Report.Check(isLevel, $"threads and MiB of {side.Name} in each quarter of {count} joins: {string.Join(", ", quarters)}");
        }
    }

    /// <summary>It stops early if the hosts are full.</summary>
    private async Task FillAsync(int keys)
    {
        using var client = await ConnectAsync(0);
        for (_keys = 0; _keys < keys; _keys += FullDepth)
        {
            var reply = await client.CallAsync(["MSET", .. Enumerable.Range(_keys, FullDepth).SelectMany(key => (string[])[$"key{key}", Value])]);
            if (reply.Kind != '+')
                break;
        }

        Report.Say($"{Report.Step}: {_keys} keys");
    }

    private async Task UnderLoadAsync(Func<Task> work)
    {
        using var client = await ConnectAsync(0);
        var working = work();
        var clock = Stopwatch.StartNew();
        for (var dueAt = 0.0; !working.IsCompleted; dueAt = Math.Max(dueAt + ((double)UsualDepth / UsualRate), clock.Elapsed.TotalSeconds - 1))
        {
            if (!_isAtFullRate && dueAt - clock.Elapsed.TotalSeconds is > 0 and var pause)
                await PauseAsync(pause);
            List<string[]> writes = [.. Enumerable.Range(0, _isAtFullRate ? FullDepth : UsualDepth).Select(_ => NewWrite())];
            var seconds = await SecondsOfAsync(async () => Expect(await client.PipelineAsync(writes)));
            if (_phase is { Length: > 0 } phase)
                Report.Sample($"write {phase}, ms", 1000 * seconds);
        }

        await working;
        Report.Check(
            Report.Total("refused") == 0 && !EndedHosts.Any(),
            $"{Report.Step}: {Report.Total("refused")} of {Report.Total("writes")} writes were refused, and {EndedHosts.Count()} hosts have ended");
    }

    private string[] NewWrite() => ["SET", $"key{Random.Next(_keys)}", new((char)('A' + Random.Next(58)), Value.Length)];

    private void Expect(List<RespValue> replies)
    {
        Report.Count("writes", count: replies.Count);
        if (replies.Find(reply => reply.Kind != '+') is not { } refusal)
            return;
        if (Report.Total("refused") == 0)
            Report.Say($"{refusal}");
        Report.Count("refused", count: replies.Count(reply => reply.Kind != '+'));
    }
}
