using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Checkpoint.Client;
using Checkpoint.Trials.Limits;
using Checkpoint.Trials.Peers;

namespace Checkpoint.Trials.Stores;

/// <summary>How long one host takes to restore small sections, beside Redis with the same keys, and how large its store becomes.</summary>
public sealed partial class RestoreTrial(int sections, TimeSpan overwrites, string redisServer, int seed, TrialSite site, TextWriter output)
{
    private const int SectionBytes = 200;
    private const int OverwritesPerSecond = 1000;

    private static readonly CheckpointName Name = new("safCkpt=restore");

    private readonly LimitFigures _figures = new(output);

    /// <returns>True if nothing was wrong.</returns>
    public async Task<bool> RunAsync(CancellationToken cancel)
    {
        await using var host = TrialHost.Of(site with { Settings = ["checkpoint.store.level=background"] }, 1)[0];
        host.Start();
        await host.ReadyAsync(cancel);
        var empty = await RestartAsync(host, 0, 0, cancel);
        var tenth = await RestartAsync(host, 0, sections / 10, cancel) - empty;
        var all = await RestartAsync(host, sections / 10, sections, cancel) - empty;
        await using (var redis = await RedisServers.StartAsync(redisServer, Path.Combine(site.Directory, "redis"), cancel))
        {
            await redis.FillAsync(sections, IdOf, ContentOf, cancel);
            var load = await redis.ReloadAsync(cancel);
            _figures.Say($"seconds beyond an empty store: {tenth:0.000} for a tenth, {all:0.000} for all; Redis loads its snapshot in {load:0.000}");
            _figures.Figure("restore / load of Redis", all / load);
        }

        _figures.Figure("a tenth / all", tenth / all);
        PrintSize(host, "after the fill");
        await OverwriteAsync(host, cancel);
        PrintSize(host, "after the overwrites");
        return _figures.IsClean;
    }

    private static string IdOf(int number) => $"section-{number}";

    private static byte[] ContentOf(int number)
    {
        var content = new byte[SectionBytes];
        System.Security.Cryptography.Rfc2898DeriveBytes.Pbkdf2(BitConverter.GetBytes(number), [], content.AsSpan(0, 32), 1, System.Security.Cryptography.HashAlgorithmName.SHA256);
        for (var at = 32; at < SectionBytes; at++)
            content[at] = unchecked((byte)((content[at - 32] * 167) + content[at - 1] + at));
        return content;
    }

    [GeneratedRegex(@"from the store in ([0-9.]+) s")]
    private static partial Regex ReadLine();

    /// <returns>The seconds in which the restarted host has read and checked its store, and made tables of it.</returns>
    private async Task<double> RestartAsync(TrialHost host, int from, int to, CancellationToken cancel)
    {
        await using (var client = await CheckpointClient.ConnectAsync(LimitCluster.LocalTo(host), cancel))
        {
            var checkpoint = await client.OpenOrCreateAsync(Name, new CheckpointAttributes { MaxSections = int.MaxValue, MaxSectionSize = SectionBytes }, cancel: cancel);
            await Parallel.ForAsync(
                from, to, new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = cancel }, async (number, stop) => await checkpoint.CreateSectionAsync(IdOf(number), ContentOf(number), cancel: stop));
        }

        await host.LeaveAsync(cancel);
        var since = Stopwatch.StartNew();
        host.Start();
        await host.ReadyAsync(cancel);
        var (ready, read) = (since.Elapsed.TotalSeconds, double.Parse(ReadLine().Matches(await File.ReadAllTextAsync(host.LogFile, cancel))[^1].Groups[1].Value, CultureInfo.InvariantCulture));
        await using var reader = await CheckpointClient.ConnectAsync(LimitCluster.LocalTo(host), cancel);
        var (restored, wrong) = (await reader.OpenAsync(Name, cancel: cancel), 0);
        foreach (var numbers in Enumerable.Range(0, to).Chunk(1000))
            wrong += numbers.Zip(await restored.ReadAsync([.. numbers.Select(number => new ReadElement(IdOf(number), 0, SectionBytes))], cancel)).Count(pair => !pair.Second.Span.SequenceEqual(ContentOf(pair.First)));
        _figures.Check(wrong == 0, $"{to} sections: read in {read:0.000} s, ready {ready:0.00} s after the start, {wrong} wrong");
        return read;
    }

    private async Task OverwriteAsync(TrialHost host, CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(LimitCluster.LocalTo(host), cancel);
        var (checkpoint, random, count) = (await client.OpenAsync(Name, cancel: cancel), new Random(seed), 0L);
        using var second = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var since = Stopwatch.StartNew(); since.Elapsed < overwrites && await second.WaitForNextTickAsync(cancel); count += OverwritesPerSecond)
            foreach (var numbers in Enumerable.Range(0, OverwritesPerSecond).Select(_ => random.Next(sections)).Chunk(100))
                await checkpoint.WriteAsync([.. numbers.Select(number => new WriteElement(IdOf(number), 0, ContentOf(random.Next())))], cancel);
        _figures.Say($"{count} overwrites at random in {overwrites.TotalMinutes:0} minutes");
    }

    private void PrintSize(TrialHost host, string when) => _figures.Figure(
        $"bytes on disk per section {when}", new DirectoryInfo(Path.Combine(site.Directory, host.Name, "store")).GetFiles().Sum(file => (double)file.Length) / sections);
}
