using System.Diagnostics;
using Checkpoint.Client;
using Checkpoint.Trials.Limits;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Millions;

/// <summary>One checkpoint of millions of sections beside Redis with as many keys, and hosts that are filled to <c>memory-max</c>.</summary>
/// <param name="overwrites">How long sections are overwritten at random.</param>
/// <param name="programs">The directory of <c>redis-server</c> and <c>checkpoint</c>.</param>
public sealed class MillionsTrial(int sections, TimeSpan overwrites, string programs, int seed, TrialSite site, TextWriter output)
{
    private const int SectionBytes = 200;
    private const int CallsAtATime = 64;

    /// <summary>What a host may have beyond its content and its size when it was empty: compiled code, buffers and young objects.</summary>
    private const long WorkingBytes = 256L << 20;

    private static readonly CheckpointName Name = new("safCkpt=millions");

    private readonly LimitFigures _figures = new(output);

    private delegate Task Stage(MillionsCluster cluster, CancellationToken cancel);

    /// <param name="only">Names of stages; all if it is empty.</param>
    /// <returns>True if nothing was wrong.</returns>
    /// <exception cref="FormatException">No stage has one of the names.</exception>
    public async Task<bool> RunAsync(IReadOnlyList<string> only, CancellationToken cancel)
    {
        (string Name, Stage Run)[] stages =
        [
            ("hosts", MillionsAsync), ("embedded", MillionsAsync),
            ("full-small", (cluster, stop) => FullAsync(cluster, 16, stop)), ("full-large", (cluster, stop) => FullAsync(cluster, 1 << 20, stop)),
        ];
        if (only.Except(stages.Select(stage => stage.Name)).FirstOrDefault() is { } unknown)
            throw new FormatException($"--only {unknown}: the stages are {string.Join(", ", stages.Select(stage => stage.Name))}");
        foreach (var (name, run) in stages.Where(stage => only.Count == 0 || only.Contains(stage.Name)))
        {
            output.WriteLine(name);
            await using var cluster = new MillionsCluster(new TrialSite(Path.Combine(site.Directory, name), site.HostCommand, site.ConfigFile), name == "embedded", _figures);
            try
            {
                await cluster.StartAsync(cancel);
                await run(cluster, cancel);
            }
            catch (CheckpointException fault)
            {
                _figures.Check(false, $"a call failed: {fault.Message}");
            }
        }

        return _figures.IsClean;
    }

    private static string IdOf(int number) => $"section-{number}";

    /// <summary>The section's number is at its start, and the rest does not compress.</summary>
    private static byte[] ContentOf(int number, int bytes)
    {
        var content = new byte[bytes];
        for (var (at, state) = (0, (uint)number); at < bytes; at++)
            content[at] = (byte)((state = unchecked((state * 1_664_525) + 1_013_904_223)) >> 24);
        BitConverter.TryWriteBytes(content, number);
        return content;
    }

    private static Task LoopsAsync(int count, Func<Task<bool>> call) => Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
    {
        for (var goesOn = true; goesOn;)
            goesOn = await call();
    }));

    private static Task ForAsync(int from, int to, Func<int, CancellationToken, ValueTask> call, CancellationToken cancel) =>
        Parallel.ForAsync(from, to, new ParallelOptions { MaxDegreeOfParallelism = CallsAtATime, CancellationToken = cancel }, call);

    private static ValueTask<ICheckpoint> CreateAsync(CheckpointClient client, int bytes, CancellationToken cancel) =>
        client.OpenOrCreateAsync(Name, new CheckpointAttributes { MaxSections = int.MaxValue, MaxSectionSize = bytes }, cancel: cancel);

    private async Task MillionsAsync(MillionsCluster cluster, CancellationToken cancel)
    {
        var (empty, view) = (cluster.ResidentBytes, (await cluster.MetricAsync("checkpoint_view_number", cancel))[0]);
        await using (var client = await MillionsCluster.ConnectAsync(cluster.Hosts[0], cancel))
        {
            var checkpoint = await CreateAsync(client, SectionBytes, cancel);
            await FillAsync(checkpoint, cancel);
            await OverwriteAsync(checkpoint, cancel);
        }

        var resident = (double)cluster.ResidentBytes;
        await IterateAsync(cluster.Hosts[0], cancel);
        await ExportAsync(cluster, cancel);
        await cluster.CheckHealthAsync(view, cancel);
        var refill = await FailOverAsync(cluster, cancel);
        await CommandAsync(cluster, ["verify", Name.ToString(), "--timeout", "5m"], cancel);
        await CommandAsync(cluster, ["unlink", Name.ToString()], cancel);
        await cluster.CheckShrinksAsync("after the unlink", empty + WorkingBytes, cancel);
        var (redisBytes, redisSync) = await RedisAsync(cluster.Directory, cancel);
        _figures.Say($"resident bytes per section: {resident / sections:0}, of which an empty host has {empty / sections}; Redis {redisBytes / sections}");
        _figures.Figure("memory / that of Redis", resident / redisBytes);
        _figures.Say($"from a restart to a full replica: {refill:0.0} s; Redis {redisSync:0.0} s");
        _figures.Figure("refill / full sync of Redis", refill / redisSync);
    }

    private async Task FillAsync(ICheckpoint checkpoint, CancellationToken cancel)
    {
        var seconds = new double[10];
        for (var tenth = 0; tenth < seconds.Length; tenth++)
        {
            var began = Stopwatch.GetTimestamp();
            await ForAsync(
                (int)((long)tenth * sections / 10), (int)((tenth + 1L) * sections / 10),
                async (number, stop) => await checkpoint.CreateSectionAsync(IdOf(number), ContentOf(number, SectionBytes), cancel: stop), cancel);
            seconds[tenth] = Math.Round(Stopwatch.GetElapsedTime(began).TotalSeconds, 1);
        }

        _figures.Say($"{sections} sections created; seconds for each tenth: {string.Join(' ', seconds)}");
        _figures.Figure("slowest tenth / fastest", seconds.Max() / seconds.Min());
    }

    private async Task OverwriteAsync(ICheckpoint checkpoint, CancellationToken cancel)
    {
        var (since, gaps, random) = (Stopwatch.StartNew(), new GapMeter(), new Random(seed));
        await LoopsAsync(CallsAtATime, async () =>
        {
            int number;
            lock (random)
                number = random.Next(sections);
            await checkpoint.OverwriteAsync(IdOf(number), ContentOf(number, SectionBytes), cancel: cancel);
            gaps.Acknowledged();
            return since.Elapsed < overwrites;
        });
        var gap = gaps.Take();
        _figures.Say($"{gap.Writes} overwrites at random in {since.Elapsed.TotalSeconds:0} s; at most {gap.Longest.TotalSeconds:0.000} s without one");
    }

    private async Task IterateAsync(TrialHost host, CancellationToken cancel)
    {
        await using var client = await MillionsCluster.ConnectAsync(host, cancel);
        var (checkpoint, since, count, wrong) = (await client.OpenAsync(Name, cancel: cancel), Stopwatch.StartNew(), 0, 0);
        await foreach (var section in checkpoint.SectionsAsync(cancel: cancel))
            if (count++ % 1_000 == 0 && section.Id != IdOf(BitConverter.ToInt32((await checkpoint.ReadAsync(section.Id, cancel: cancel)).Span)))
                wrong++;
        _figures.Check(count == sections && wrong == 0, $"an iteration gave {count} sections in {since.Elapsed.TotalSeconds:0.0} s; of every thousandth, {wrong} had wrong content");
    }

    private async Task ExportAsync(MillionsCluster cluster, CancellationToken cancel)
    {
        var file = new FileInfo(Path.Combine(cluster.Directory, "export"));
        await CommandAsync(cluster, ["export", file.FullName], cancel);
        _figures.Check(file.Exists && file.Length > (long)sections * SectionBytes, $"the export file has all content");
        file.Delete();
    }

    private async Task CommandAsync(MillionsCluster cluster, string[] arguments, CancellationToken cancel)
    {
        var since = Stopwatch.StartNew();
        using var command = Process.Start(new ProcessStartInfo(Path.Combine(programs, "checkpoint"), [.. arguments, "--socket", cluster.Hosts[0].Socket]) { RedirectStandardOutput = true })!;
        var said = (await command.StandardOutput.ReadToEndAsync(cancel)).Trim().Split('\n')[^1];
        await command.WaitForExitAsync(cancel);
        _figures.Check(command.ExitCode == 0, $"{arguments[0]} took {since.Elapsed.TotalSeconds:0} s: {said}");
    }

    /// <summary>Kills the checkpoint's primary three times.</summary>
    /// <returns>The median of the seconds from a restart until that host is ready.</returns>
    private async Task<double> FailOverAsync(MillionsCluster cluster, CancellationToken cancel)
    {
        List<double> refills = [];
        while (refills.Count < 3)
        {
            string primary;
            await using (var asker = await MillionsCluster.ConnectAsync(cluster.Hosts[0], cancel))
                primary = (await asker.ListAsync(cancel)).Single(one => one.Name.Equals(Name)).Orderer;
            var victim = cluster.Hosts.Single(host => host.Name == primary || host.Address == primary);
            _figures.Figure($"kill of {victim.Name}: seconds without a write", await KillAsync(victim, cluster.Hosts.Last(host => host != victim), cancel));
            var since = Stopwatch.StartNew();
            victim.Start();
            await victim.ReadyAsync(cancel);
            refills.Add(since.Elapsed.TotalSeconds);
        }

        return refills.Order().ElementAt(1);
    }

    private static async Task<double> KillAsync(TrialHost victim, TrialHost other, CancellationToken cancel)
    {
        await using var client = await MillionsCluster.ConnectAsync(other, cancel);
        var (checkpoint, gaps, since) = (await client.OpenAsync(Name, cancel: cancel), new GapMeter(), Stopwatch.StartNew());
        var writing = LoopsAsync(1, async () =>
        {
            await checkpoint.OverwriteAsync(IdOf(0), ContentOf(0, SectionBytes), cancel: cancel);
            gaps.Acknowledged();
            return since.Elapsed < TimeSpan.FromSeconds(3);
        });
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancel);
        gaps.Take();
        victim.Kill();
        await writing;
        return gaps.Take().Longest.TotalSeconds;
    }

    /// <returns>The primary's resident bytes with the same keys, and the seconds of a replica's full sync.</returns>
    private async Task<(long Bytes, double Seconds)> RedisAsync(string directory, CancellationToken cancel)
    {
        await using var redis = await RedisServers.StartAsync(Path.Combine(programs, "redis-server"), Path.Combine(directory, "redis"), cancel);
        await redis.FillAsync(sections, IdOf, number => ContentOf(number, SectionBytes), cancel);
        var (bytes, since) = (redis.ResidentBytes, Stopwatch.StartNew());
        await redis.RestartReplicaAsync(cancel);
        return (bytes, since.Elapsed.TotalSeconds);
    }

    /// <summary>Creates sections until one is refused, and deletes them again.</summary>
    private async Task FullAsync(MillionsCluster cluster, int bytes, CancellationToken cancel)
    {
        var (empty, view) = (cluster.ResidentBytes, (await cluster.MetricAsync("checkpoint_view_number", cancel))[0]);
        await using var client = await MillionsCluster.ConnectAsync(cluster.Hosts[0], cancel);
        var (checkpoint, content, since, next) = (await CreateAsync(client, bytes, cancel), ContentOf(0, bytes), Stopwatch.StartNew(), 0);
        List<AisStatus> refusals = [];
        await LoopsAsync(Math.Clamp((8 << 20) / bytes, 1, 8 * CallsAtATime), CreateNextAsync);
        var (count, used) = ((await client.ListAsync(cancel)).Single(one => one.Name.Equals(Name)).SectionCount, (await cluster.MetricAsync("checkpoint_memory_used_bytes", cancel)).Max());
        _figures.Check(refusals.TrueForAll(status => status == AisStatus.NoResources), $"{refusals[0]} after {count} sections of {bytes} bytes, in {since.Elapsed.TotalSeconds:0} s");
        _figures.Say($"the quota counts {(long)used >> 20} MiB of {(long)(await cluster.MetricAsync("checkpoint_memory_limit_bytes", cancel))[0] >> 20}");
        await cluster.CheckShrinksAsync("when it is full", empty + used + WorkingBytes, cancel);
        await cluster.CheckHealthAsync(view, cancel);

        // Millions of small sections would take as long to delete as to create.
        if (count < 100_000)
        {
            foreach (var section in (await checkpoint.SectionsAsync(cancel: cancel).ToListAsync(cancel)).Where((_, index) => index % 4 > 0))
                await checkpoint.DeleteSectionAsync(section.Id, cancel: cancel);
            await cluster.CheckShrinksAsync("after three of four sections are deleted", empty + (used / 4) + WorkingBytes, cancel);
        }

        await checkpoint.CloseAsync(cancel);
        await client.UnlinkAsync(Name, cancel);
        await cluster.CheckShrinksAsync("after the unlink", empty + WorkingBytes, cancel);
        await cluster.CheckHealthAsync(view, cancel);

        async Task<bool> CreateNextAsync()
        {
            try
            {
                await checkpoint.CreateSectionAsync(IdOf(Interlocked.Increment(ref next)), content, cancel: cancel);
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
}
