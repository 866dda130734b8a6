using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Stores;

/// <summary>Ends all hosts at once under load, harms a store, starts them in any order, and checks what each level promises.</summary>
public sealed class StoreFaultTrial(TrialOptions options) : Trial(options)
{
    private const int SectionBytes = 1024;
    private const string Loss = "age of the oldest lost write, s";
    private const string Rewrites = "stores cut during a rewrite of parts";

    /// <summary>At the level fsync, the change rows of so many writes are larger than a large ring, so its parts are being rewritten.</summary>
    private const int WritesUntilRewrite = 300;

    private static readonly string[] Kinds = ["kill all", "stop all", "power cut"];
    private static readonly string[] KindsWithPeers = ["store wiped", "store truncated", "store flipped", "store full"];
    private static readonly string[] BackgroundNames = ["background-small", "background-large"];
    private static readonly string[] Names = [.. BackgroundNames, "fsync-small", "fsync-large"];
    private static readonly TimeSpan BackgroundLossMax = TimeSpan.FromSeconds(2);

    private readonly NumberRing[] _rings = [.. (HasFsync(options) ? Names : BackgroundNames).Select(RingOf)];
    private long _endedAt;

    protected override string Summary => $"{Report.Kinds("faults")}; {Hosts.Count} hosts; {Report.Total("writes")} writes; "
        + $"{Report.Total(Rewrites)} {Rewrites}; "
        + $"the oldest lost background write was {Report.Samples(Loss).DefaultIfEmpty().Max():0.00} s old; "
        + $"{(Report.Faults.Count == 0 ? "nothing" : "something")} wrong";

    protected override async Task RunScenarioAsync()
    {
        var nodes = Options.Number("nodes");
        var kinds = Options.Choice("kinds", nodes > 1 ? [.. Kinds, .. KindsWithPeers] : Kinds, kind => kind);
        var site = Site.With("checkpoint.store.level=background");
        if (HasFsync(Options))
            site = site.With("checkpoint.store.fsync=[\"fsync-*\"]");
        if (kinds.Exists(kind => kind is "power cut" or "store full"))
            site = site with { HostCommand = ["env", $"LD_PRELOAD={Path.GetFullPath(Options.Program("disk.so"))}", .. site.HostCommand] };
        await StartAsync(Random.Shuffled(CreateHosts(site, TrialPlace.OnLoopback(nodes))));
        await ScopeAsync(CreateAsync);
        await UntilStoreAsync("the first commit", Hosts[0], store => store is { Lag: 0, Checkpoints: > 0 });
        var rounds = Options.Number("each") > 0 ? Options.Number("each") : 3;
        for (var round = 0; round < rounds; round++)
            foreach (var kind in kinds)
                await StepAsync(kind, () => StrikeAsync(kind, withFsync: HasFsync(Options) && round % 3 != 2));
        if (HasFsync(Options) && kinds.Contains("power cut"))
            Report.Check(Report.Total(Rewrites) > 0, $"{Report.Total(Rewrites)} stores lost power while parts were being rewritten");
    }

    /// <summary>Without that level, hosts sync the journal only before a commit of their store.</summary>
    private static bool HasFsync(TrialOptions options) => !options.Has("no-fsync");

    /// <summary>A large ring has many parts.</summary>
    private static NumberRing RingOf(string name) =>
        new(name, heads: 3, slots: name.EndsWith("large", StringComparison.Ordinal) ? 1000 : 64, SectionBytes, cellsPerSection: 1);

    private static bool IsBackground(NumberRing ring) => ring.Name.StartsWith("background", StringComparison.Ordinal);

    private async Task CreateAsync()
    {
        var client = await ConnectAsync(Hosts[0].QuietOptions);
        var attributes = new CheckpointAttributes { MaxSections = 1024, MaxSectionSize = SectionBytes };
        foreach (var ring in _rings)
            await ring.CreateAsync(await client.OpenOrCreateAsync($"safCkpt={ring.Name}", attributes, cancel: Cancel), Cancel);
    }

    /// <param name="withFsync">Its writers cause commits all the time. Without them only the interval does.</param>
    private async Task StrikeAsync(string kind, bool withFsync)
    {
        var victim = Random.Pick(Hosts);
        await ScopeAsync(() => EndUnderLoadAsync(kind, victim, withFsync));
        Harm(kind, victim.StoreDirectory);
        if (kind == "power cut")
            Report.Count(Rewrites, count: Hosts.Count(host => StoreRewrites.AreUnderWay(host.StoreDirectory)));
        var starting = StartAsync(Random.Shuffled(Hosts));
        if (kind == "store wiped")
            await UntilAsync($"{victim.Name} to show the alarm of a missing store", () => GiveUpAsync(victim));
        await starting;

        var client = await ConnectAsync(Random.Pick(Hosts).QuietOptions);
        foreach (var ring in _rings)
        {
            Report.Count("writes", count: ring.Acknowledged.Count);
            var checkpoint = await client.OpenAsync($"safCkpt={ring.Name}", cancel: Cancel);
            var lostAt = ring.Resume(await ring.ReadAsync(checkpoint, Cancel));
            if (lostAt is null)
                continue;
            var age = Stopwatch.GetElapsedTime(lostAt.Value, _endedAt);
            Report.Sample(Loss, age.TotalSeconds);
            Report.Check(
                kind != "stop all" && IsBackground(ring) && age <= BackgroundLossMax, $"{ring.Name} lost {age.TotalSeconds:0.00} s");
        }

        Report.Count("faults", kind);
        Report.Say($"{kind}: each checkpoint has a prefix of its writes");
    }

    private async Task EndUnderLoadAsync(string kind, TrialHost victim, bool withFsync)
    {
        var rings = _rings.Where(ring => withFsync || IsBackground(ring)).ToList();
        foreach (var (index, ring) in rings.Index())
        {
            var client = await ConnectAsync(Hosts[index % Hosts.Count].QuietOptions);
            var checkpoint = await client.OpenAsync($"safCkpt={ring.Name}", cancel: Cancel);
            Start(new NumberedWriter(client, checkpoint, ring, Report) { StopsAtError = true, Allows = _ => true });
        }

        if (kind == "store full")
            await FillAsync(victim);
        if (kind == "power cut" && withFsync)
            await UntilAsync("many writes", () => ValueTask.FromResult(rings.TrueForAll(ring => ring.Acknowledged.Count >= WritesUntilRewrite)));
        await PauseAsync(Random.Seconds(0.5, withFsync ? 1.2 : 2.6));
        await UntilAsync("a write of each writer", () => ValueTask.FromResult(!rings.Exists(ring => ring.Acknowledged.IsEmpty)));
        _endedAt = Stopwatch.GetTimestamp();
        if (kind == "stop all")
            await Task.WhenAll(Hosts.Select(host => host.LeaveAsync(Cancel)));
        foreach (var host in Hosts)
            host.Stop(); // All in the same moment: a kill waits for the process.
        foreach (var host in Hosts)
            host.Kill();
    }

    private async Task FillAsync(TrialHost host)
    {
        var flag = Path.Combine(host.StoreDirectory, "full");
        await File.WriteAllTextAsync(flag, "", Cancel);
        await UntilStoreAsync("the alarm of a full disk", host, store => store.IsFailing);
        File.Delete(flag);
        await UntilStoreAsync("the end of that alarm", host, store => !store.IsFailing);
        foreach (var ended in EndedHosts)
            Report.Fault($"{ended.Name} ended beside a full disk");
    }

    private void Harm(string kind, string store)
    {
        if (kind == "store wiped")
            Directory.Delete(store, recursive: true);
        if (kind == "power cut")
            foreach (var directory in Hosts.Select(host => host.StoreDirectory).Append(Site.Directory))
                DropUnsynced(directory);
        if (kind is not ("store truncated" or "store flipped"))
            return;
        var files = new DirectoryInfo(store).GetFiles("content.db*").Where(one => one.Extension is ".db" or ".db-wal");
        using var file = files.MaxBy(one => one.Length)!.Open(FileMode.Open);
        if (kind == "store truncated")
            file.SetLength(Random.NextInt64(file.Length));
        for (var flips = kind == "store flipped" ? 16 : 0; flips > 0; flips--)
        {
            file.Position = Random.NextInt64(file.Length);
            var value = file.ReadByte();
            file.Position--;
            file.WriteByte((byte)(value ^ (1 << Random.Next(8))));
        }
    }

    private static void DropUnsynced(string directory)
    {
        foreach (var file in Directory.GetFiles(directory))
            if (Path.GetExtension(file) is ".db" or ".db-wal" or ".db-shm" || Path.GetFileName(file) == "last-commit")
                File.Delete(file);
        foreach (var synced in Directory.GetFiles(directory, "*.synced"))
            File.Copy(synced, synced[..^".synced".Length]);
    }

    /// <summary>The cluster waits for a wiped store until an operator gives it up.</summary>
    private async ValueTask<bool> GiveUpAsync(TrialHost wiped)
    {
        await using var client = await CheckpointClient.ConnectAsync(wiped.QuietOptions, Cancel);
        var status = await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), Cancel);
        var alarms = await client.Calls.CallAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), Cancel);
        var isComplete = status.Nodes.Count(node => node.InView) >= Hosts.Count;
        if (!isComplete || alarms.Rows is not [{ Kind: Alarm.StoreMissing, Hosts: [var missing] }] || missing.Address != wiped.Name)
            return false;
        await client.Calls.CallAsync(new SessionProtocol.DeclareDead([missing]), Cancel);
        return true;
    }

    private Task UntilStoreAsync(string what, TrialHost host, Predicate<SessionProtocol.StoreFigures> isSo) => UntilAsync(
        $"{host.Name} to show {what}",
        async () => isSo((await host.AskAsync<SessionProtocol.NodeStore>(new SessionProtocol.GetNodeStore(), Cancel)).Figures!));

    /// <summary>A host that is starting refuses every call.</summary>
    private Task UntilAsync(string what, Func<ValueTask<bool>> isSo) =>
        Wait.ForAsync(what, () => Wait.RetryAsync(isSo, _ => true, Site.StartPatience, Cancel), Site.StartPatience, Cancel);
}
