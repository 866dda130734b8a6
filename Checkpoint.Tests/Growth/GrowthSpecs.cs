using System.Diagnostics;
using Checkpoint.Cli;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Stores;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Growth;

/// <summary>S19 on three real hosts with stores. Every open names the README's attributes.</summary>
public sealed class GrowthSpecs(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Name = "calls";
    private const int Writers = 4;
    private const int BatchSections = 64;

    private static readonly CheckpointAttributes Readme = new() { Retention = Timeout.InfiniteTimeSpan };

    private readonly HostCluster _cluster = HostCluster.Of(3);
    private readonly Stopwatch _time = Stopwatch.StartNew();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact(DisplayName = "A checkpoint grows under load, and keeps its limits through a failover, a full restart, an export and an import")]
    [Trait("Category", "Long")]
    public Task Short_form() => RunAsync(sections: 80_000);

    [Fact(DisplayName = "The same with 1,000,000 sections")]
    [Trait("Category", "Release")]
    public Task Million() => RunAsync(sections: 1_000_000);

    private static Task FillAsync(ICheckpoint calls, int from, int to) => Parallel.ForEachAsync(
        Enumerable.Range(from, to - from).Chunk(BatchSections),
        new ParallelOptions { MaxDegreeOfParallelism = Writers },
        (numbers, cancel) => calls.CommitAsync(
            numbers.Aggregate(new CheckpointTransaction(), (all, number) => all.Set($"call-{number}", BitConverter.GetBytes(number))),
            cancel));

    /// <returns>How many writes it has made. None of them may fail.</returns>
    private static async Task<int> OverwriteAsync(ICheckpoint calls, CancellationToken stop)
    {
        var writes = 0;
        for (; !stop.IsCancellationRequested; writes++)
            await calls.SetAsync("call-0", BitConverter.GetBytes(0), cancel: CancellationToken.None);
        return writes;
    }

    private async Task RunAsync(int sections)
    {
        _cluster.Settings.Add("checkpoint.store.level=background");
        var hosts = (await _cluster.StartAllAsync()).ToList();
        await GrowAsync(sections);
        await CheckAsync("the growth", host: 2, sections);

        Assert.Equal(hosts[0].Name, await new Administrator(_cluster.SocketPath(1)).OrdererAsync(Name));
        hosts[0].Kill();
        await hosts[0].ExitCodeAsync();
        await CheckAsync("a kill of the primary", host: 1, sections);

        await Task.WhenAll(hosts.Skip(1).Select(host => host.StopAsync()));
        var ofStore = Path.Combine(_cluster.Directory, "store.export");
        var program = HostUnderTest.Program(Path.Combine(_cluster.Directory, "checkpointd"));
        await OkAsync(CliRun.OfAsync(["export", ofStore, "--store", StoreSpecs.StoreOf(_cluster, 1), "--host-program", program]));
        await _cluster.StartAllAsync();
        await CheckAsync("a full restart", host: 0, sections);

        var ofHosts = Path.Combine(_cluster.Directory, "hosts.export");
        await OkAsync(_cluster.CommandAsync(0, "export", ofHosts));
        foreach (var file in new[] { ofHosts, ofStore })
        {
            await OkAsync(_cluster.CommandAsync(0, "unlink", Name));
            await OkAsync(_cluster.CommandAsync(0, "import", file));
            await CheckAsync($"the import of {Path.GetFileName(file)}", host: 2, sections);
        }
    }

    private async Task GrowAsync(int sections)
    {
        await using var first = await _cluster.ConnectAsync(0);
        await using var second = await _cluster.ConnectAsync(1);
        var calls = await first.OpenOrCreateAsync(Name, Readme);
        await FillAsync(calls, 0, (int)Readme.MaxSections);
        using var stop = new CancellationTokenSource();
        var load = OverwriteAsync(await second.OpenOrCreateAsync(Name, Readme), stop.Token);

        await RaiseTests.RefusedAsync(AisStatus.NoSpace, "checkpoint raise", calls.SetAsync("more", new byte[1]).AsTask());
        await _cluster.ShowsAsync(2, "calls has refused writes in the last minute, because its MaxSections is 65536");
        await OkAsync(_cluster.CommandAsync(2, "raise", Name, "--max-sections", $"{sections}"));
        await FillAsync(calls, (int)Readme.MaxSections, sections);

        await stop.CancelAsync();
        output.WriteLine($"another client made {await load} writes meanwhile");
        Assert.DoesNotContain("has refused writes", await _cluster.StatusAsync(2, ExitCode.Ok), StringComparison.Ordinal);
    }

    private async Task CheckAsync(string step, int host, int sections)
    {
        await using var client = await _cluster.ConnectAsync(host);
        await using var calls = await client.OpenOrCreateAsync(Name, Readme);
        var raised = Readme with { MaxSections = sections };
        await using var newer = await client.OpenOrCreateAsync(Name, raised);

        Assert.Equal(new(raised, sections, (long)sections * sizeof(int)), await newer.GetStatusAsync());
        for (var number = sections - 1; number >= 0; number -= sections / 100)
            Assert.Equal(number, BitConverter.ToInt32((await calls.ReadAsync($"call-{number}")).Span));
        await calls.DeleteSectionAsync("call-1");
        await calls.SetAsync("call-1", BitConverter.GetBytes(1));
        await RaiseTests.RefusedAsync(AisStatus.NoSpace, $"all {sections} sections", calls.SetAsync("more", new byte[1]).AsTask());
        output.WriteLine($"{_time.Elapsed.TotalSeconds:0.0} s: after {step} it has {sections} sections, and that limit");
    }

    private async Task OkAsync(Task<CliRun> command)
    {
        var run = await command;
        Assert.True(run.ExitCode == ExitCode.Ok, run.Error);
        output.WriteLine(run.Out.TrimEnd());
    }
}
