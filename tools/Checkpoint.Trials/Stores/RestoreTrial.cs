using System.Text.RegularExpressions;
using Checkpoint.Trials.Peers;
using static Checkpoint.Trials.NumberedSections;

namespace Checkpoint.Trials.Stores;

/// <summary>How long one host takes to restore small sections, beside Redis with the same keys, and how large its store becomes.</summary>
public sealed partial class RestoreTrial(TrialOptions options) : Trial(options)
{
    private const int OverwritesPerSecond = 1000;
    private const string Name = "safCkpt=restore";

    private readonly int _sections = Math.Max(10, options.Number("sections"));

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Site.With("checkpoint.store.level=background"), TrialPlace.OnLoopback(1)));
        var empty = await RestartAsync(0, 0);
        var tenth = await RestartAsync(0, _sections / 10) - empty;
        var all = await RestartAsync(_sections / 10, _sections) - empty;
        await using (var redis = await RedisServers.StartAsync(
            Options.Program("redis-server"), Path.Combine(Site.Directory, "redis"), Cancel))
        {
            await redis.FillAsync(_sections, IdOf, number => ContentOf(number), Cancel);
            var load = await redis.ReloadAsync(Cancel);
            Report.Say(
                $"seconds beyond an empty store: {tenth:0.000} for a tenth, {all:0.000} for all; Redis loads its snapshot in {load:0.000}");
            Report.Figure("restore / load of Redis", all / load);
        }

        Report.Figure("a tenth / all", tenth / all);
        PrintSize("after the fill");
        await OverwriteAsync(Options.Number("minutes"));
        PrintSize("after the overwrites");
    }

    [GeneratedRegex(@"from the store in ([0-9.]+) s")]
    private static partial Regex ReadLine();

    /// <returns>The seconds in which the restarted host has read and checked its store, and made tables of it.</returns>
    private async Task<double> RestartAsync(int from, int to)
    {
        var host = Hosts[0];
        await using (var client = await CheckpointClient.ConnectAsync(host.QuietOptions, Cancel))
        {
            var filled = await client.OpenOrCreateAsync(Name, AttributesOf(), cancel: Cancel);
            await ForAsync(
                from, to, 64, async (number, stop) => await filled.CreateSectionAsync(IdOf(number), ContentOf(number), cancel: stop));
        }

        await host.LeaveAsync(Cancel);
        var ready = await SecondsOfAsync(() => StartAsync(host));
        var read = double.Parse(ReadLine().Matches(await File.ReadAllTextAsync(host.LogFile, Cancel))[^1].Groups[1].Value);
        await using var reader = await CheckpointClient.ConnectAsync(host.QuietOptions, Cancel);
        var restored = await reader.OpenAsync(Name, cancel: Cancel);
        var wrong = 0;
        foreach (var numbers in Enumerable.Range(0, to).Chunk(1000))
        {
            var contents = await restored.ReadAsync([.. numbers.Select(number => new ReadElement(IdOf(number), 0, Bytes))], Cancel);
            wrong += numbers.Zip(contents).Count(pair => !pair.Second.Span.SequenceEqual(ContentOf(pair.First)));
        }

        Report.Check(wrong == 0, $"{to} sections: read in {read:0.000} s, ready {ready:0.00} s after the start, {wrong} wrong");
        return read;
    }

    private async Task OverwriteAsync(int minutes)
    {
        var client = await ConnectAsync(Hosts[0].QuietOptions);
        var checkpoint = await client.OpenAsync(Name, cancel: Cancel);
        var count = 0L;
        using var second = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var since = Stopwatch.StartNew(); since.Elapsed.TotalMinutes < minutes; count += OverwritesPerSecond)
        {
            await second.WaitForNextTickAsync(Cancel);
            foreach (var numbers in Enumerable.Range(0, OverwritesPerSecond).Select(_ => Random.Next(_sections)).Chunk(100))
                await checkpoint.WriteAsync(
                    [.. numbers.Select(number => new WriteElement(IdOf(number), 0, ContentOf(Random.Next())))], Cancel);
        }

        Report.Say($"{count} overwrites at random in {minutes} minutes");
    }

    private void PrintSize(string when) => Report.Figure(
        $"bytes on disk per section {when}", new DirectoryInfo(Hosts[0].StoreDirectory).GetFiles()
            .Sum(file => (double)file.Length) / _sections);
}
