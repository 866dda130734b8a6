using Checkpoint.Trials.Limits;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Writers;
using static Checkpoint.Trials.NumberedSections;

namespace Checkpoint.Trials.Millions;

/// <summary>One checkpoint of millions of sections beside Redis with as many keys, and hosts that are filled to <c>memory-max</c>.</summary>
public sealed class MillionsTrial(TrialOptions options) : StagedTrial(options)
{
    private const int CallsAtATime = 64;

    /// <summary>What a host may have beyond its content and its size when it was empty: compiled code, buffers and young objects.</summary>
    private const long WorkingBytes = 256L << 20;

    private static readonly CheckpointName Name = new("safCkpt=millions");

    private readonly int _sections = options.Number("sections");
    private int[] _httpPorts = [];
    private long _emptyBytes;
    private double _firstView;

    protected override (string, Func<Task>)[] Stages =>
    [
        ("hosts", MillionsAsync), ("embedded", MillionsAsync),
        ("full-small", () => FullAsync(16)), ("full-large", () => FullAsync(1 << 20)),
    ];

    /// <value>Of the largest host.</value>
    private long ResidentBytes => Hosts.Max(host => host.Usage.ResidentBytes);

    protected override IReadOnlyList<TrialHost> CreateHostsFor(string stage)
    {
        _httpPorts = LoopbackPorts.Free(TrialSite.Hosts);
        CreateHosts(Site.In(stage), TrialPlace.WithEndpoints("http", _httpPorts));
        if (stage == "embedded")
            Hosts[0].Command = [Environment.ProcessPath!, "embedded"];
        return Hosts;
    }

    private static Task LoopsAsync(int count, Func<Task<bool>> call) => Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
    {
        for (var goesOn = true; goesOn;)
            goesOn = await call();
    }));

    private async Task NoteEmptyHostsAsync()
    {
        await ExpectOneViewAsync(Site.StartPatience);
        _emptyBytes = ResidentBytes;
        _firstView = (await MetricAsync("checkpoint_view_number"))[0];
    }

    private async Task MillionsAsync()
    {
        await NoteEmptyHostsAsync();
        await ScopeAsync(FillAndOverwriteAsync);
        var resident = (double)ResidentBytes;
        await ScopeAsync(IterateAsync);
        await ExportAsync();
        await CheckHealthAsync();
        var refill = await FailOverAsync();
        await CommandAsync("verify", Name.ToString(), "--timeout", "5m");
        await CommandAsync("unlink", Name.ToString());
        await CheckShrinksAsync("after the unlink", contentBytes: 0);
        var (redisBytes, redisSync) = await RedisAsync();
        Report.Say($"resident bytes per section: {resident / _sections:0}, of which an empty host has {_emptyBytes / _sections}; "
            + $"Redis {redisBytes / _sections}");
        Report.Figure("memory / that of Redis", resident / redisBytes);
        Report.Say($"from a restart to a full replica: {refill:0.0} s; Redis {redisSync:0.0} s");
        Report.Figure("refill / full sync of Redis", refill / redisSync);
    }

    private async Task FillAndOverwriteAsync()
    {
        var client = await ConnectAsync(Hosts[0].QuietOptions);
        var checkpoint = await client.OpenOrCreateAsync(Name, AttributesOf(), cancel: Cancel);
        var seconds = await CreateByTenthsAsync(
            _sections,
            CallsAtATime,
            async (number, stop) => await checkpoint.CreateSectionAsync(IdOf(number), ContentOf(number), cancel: stop));
        Report.Figure("slowest tenth / fastest", seconds.Max() / seconds.Min());

        var since = Stopwatch.StartNew();
        var gaps = new GapMeter();
        await LoopsAsync(CallsAtATime, async () =>
        {
            int number;
            lock (Random)
                number = Random.Next(_sections);
            await checkpoint.OverwriteAsync(IdOf(number), ContentOf(number), cancel: Cancel);
            gaps.Acknowledged();
            return since.Elapsed.TotalMinutes < Options.Number("minutes");
        });
        var gap = gaps.Take();
        Report.Say($"{gap.Writes} overwrites at random in {since.Elapsed.TotalSeconds:0} s; "
            + $"at most {gap.Longest.TotalSeconds:0.000} s without one");
    }

    private async Task IterateAsync()
    {
        var client = await ConnectAsync(Hosts[0].QuietOptions);
        var (checkpoint, since, count, wrong) = (await client.OpenAsync(Name, cancel: Cancel), Stopwatch.StartNew(), 0, 0);
        await foreach (var section in checkpoint.SectionsAsync(cancel: Cancel))
            if (count++ % 1_000 == 0
                && section.Id != IdOf(BitConverter.ToInt32((await checkpoint.ReadAsync(section.Id, cancel: Cancel)).Span)))
                wrong++;
        Report.Check(count == _sections && wrong == 0, $"an iteration gave {count} sections in {since.Elapsed.TotalSeconds:0.0} s; "
            + $"of every thousandth, {wrong} had wrong content");
    }

    private async Task ExportAsync()
    {
        var file = new FileInfo(Path.Combine(Site.Directory, "export"));
        await CommandAsync("export", file.FullName);
        Report.Check(file.Exists && file.Length > (long)_sections * Bytes, $"the export file has all content");
        file.Delete();
    }

    private async Task CommandAsync(params string[] arguments)
    {
        var since = Stopwatch.StartNew();
        var run = await ProgramRun.OfAsync(Hosts[0].Socket, [Tool, .. arguments], Cancel);
        Report.Check(run.ExitCode == 0, $"{arguments[0]} took {since.Elapsed.TotalSeconds:0} s: {run.Text.Trim().Split('\n')[^1]}");
    }

    /// <summary>Kills the checkpoint's primary three times.</summary>
    /// <returns>The median of the seconds from a restart until that host is ready.</returns>
    private async Task<double> FailOverAsync()
    {
        List<double> refills = [];
        while (refills.Count < 3)
        {
            var victim = (await PrimaryOfAsync(Name))!;
            var client = await ConnectAsync(Hosts.Last(host => host != victim).QuietOptions);
            var gap = await KillAsync(victim, client, Name, () => Task.CompletedTask);
            Report.Figure($"kill of {victim.Name}: seconds without a write", gap);
            refills.Add(await SecondsOfAsync(() => StartAsync(victim)));
        }

        return refills.Median();
    }

    /// <returns>The primary's resident bytes with the same keys, and the seconds of a replica's full sync.</returns>
    private async Task<(long Bytes, double Seconds)> RedisAsync()
    {
        await using var redis = await RedisServers.StartAsync(
            Options.Program("redis-server"), Path.Combine(Site.Directory, "redis"), Cancel);
        await redis.FillAsync(_sections, IdOf, number => ContentOf(number), Cancel);
        return (redis.ResidentBytes, await SecondsOfAsync(() => redis.RestartReplicaAsync(Cancel)));
    }

    /// <summary>Creates sections until one is refused, and deletes them again.</summary>
    private async Task FullAsync(int bytes)
    {
        await NoteEmptyHostsAsync();
        var client = await ConnectAsync(Hosts[0].QuietOptions);
        var checkpoint = await client.OpenOrCreateAsync(Name, AttributesOf(bytes), cancel: Cancel);
        var (content, since, next) = (ContentOf(0, bytes), Stopwatch.StartNew(), 0);
        List<AisStatus> refusals = [];
        await LoopsAsync(Math.Clamp((8 << 20) / bytes, 1, 8 * CallsAtATime), CreateNextAsync);
        var count = (await client.ListAsync(Cancel)).Single(one => one.Name.Equals(Name)).SectionCount;
        var used = (await MetricAsync("checkpoint_memory_used_bytes")).Max();
        Report.Check(
            refusals.TrueForAll(status => status == AisStatus.NoResources),
            $"{refusals[0]} after {count} sections of {bytes} bytes, in {since.Elapsed.TotalSeconds:0} s");
        Report.Say($"the quota counts {(long)used >> 20} MiB of {(long)(await MetricAsync("checkpoint_memory_limit_bytes"))[0] >> 20}");
        await CheckShrinksAsync("when it is full", used);
        await CheckHealthAsync();

        // Millions of small sections would take as long to delete as to create.
        if (count < 100_000)
        {
            foreach (var section in (await checkpoint.SectionsAsync(cancel: Cancel).ToListAsync(Cancel)).Where((_, index) => index % 4 > 0))
                await checkpoint.DeleteSectionAsync(section.Id, cancel: Cancel);
            await CheckShrinksAsync("after three of four sections are deleted", used / 4);
        }

        await checkpoint.CloseAsync(Cancel);
        await client.UnlinkAsync(Name, Cancel);
        await CheckShrinksAsync("after the unlink", contentBytes: 0);
        await CheckHealthAsync();

        async Task<bool> CreateNextAsync()
        {
            try
            {
                await checkpoint.CreateSectionAsync(IdOf(Interlocked.Increment(ref next)), content, cancel: Cancel);
                return true;
            }
            catch (CheckpointException refusal)
            {
                lock (refusals)
                    refusals.Add(refusal.Status);
                return false;
            }
        }
    }

    /// <summary>Of each host.</summary>
    private async Task<double[]> MetricAsync(string name)
    {
        using var http = new HttpClient();
        var pages = await Task.WhenAll(_httpPorts.Select(port => http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"), Cancel)));
        return Array.ConvertAll(pages, page => double.Parse(page.Split($"\n{name} ")[1].Split('\n')[0]));
    }

    /// <summary>Checks that nobody was evicted, and prints the longest pause.</summary>
    private async Task CheckHealthAsync()
    {
        var views = await MetricAsync("checkpoint_view_number");
        var hosts = await MetricAsync("checkpoint_view_hosts");
        Report.Check(
            views.All(number => number == _firstView) && hosts.All(count => count == Hosts.Count),
            $"views {string.Join(' ', views)} of {hosts[0]} hosts; it was {_firstView} at the start");
        var pauses = Array.ConvertAll(await MetricAsync("checkpoint_gc_pause_longest_seconds"), seconds => Math.Round(seconds * 1000));
        Report.Figure($"longest pause of the collector ({string.Join(", ", pauses)}), ms", pauses.Max());
    }

    /// <summary>Waits up to a minute for the largest host to shrink to what its content needs.</summary>
    private async Task CheckShrinksAsync(string when, double contentBytes)
    {
        var limit = _emptyBytes + (long)contentBytes + WorkingBytes;
        var excess = await Wait.UntilAsync(() => Task.FromResult(ResidentBytes > limit ? "too large" : null), Patience, Cancel);
        Report.Check(excess is null, $"resident MiB {when}: {ResidentBytes >> 20} (at most {limit >> 20})");
    }
}
