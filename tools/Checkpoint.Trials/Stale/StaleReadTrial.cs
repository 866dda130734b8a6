using System.Buffers.Binary;
using System.Collections.Concurrent;
using Checkpoint.Client;

namespace Checkpoint.Trials.Stale;

/// <summary>
/// Stale reads at every host, while one writer grows and shrinks the table and overwrites sections of up to 1 MiB. Then two hosts hang, and
/// new clients read at the third. A value is made from its version alone, so a torn one cannot pass.
/// </summary>
public sealed class StaleReadTrial(TrialOptions options) : Trial(options)
{
    private const string Name = "stale";
    private const int Sections = 16;
    private const int LargeSections = 4;
    private const int Fillers = 400;

    /// <summary>For each section, the version that each position has had.</summary>
    private readonly ConcurrentDictionary<(int Section, long Position), long> _committed = new();
    private readonly ConcurrentDictionary<(int Section, long Position, long Version), bool> _seen = new();

    protected override string Summary =>
        $"{Report.Total("reads")} stale reads ({Report.Kinds("reads")}) of {_seen.Count} values; {Report.Total("retries")} got TRY_AGAIN; "
        + $"the table grew and shrank {Report.Total("cycles")} times; {Report.Faults.Count} faults";

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Options.Has("store") ? Site.With("checkpoint.store.level=background") : Site));
        var writer = await ConnectAsync(Hosts[0].QuietOptions);
        var checkpoint = await writer.OpenOrCreateAsync(Name, cancel: Cancel);
        for (var section = 0; section < Sections; section++)
            await WriteAsync(checkpoint, section, version: section);
        var readers = await Task.WhenAll(Hosts.Select(ConnectWhenShownAsync));
        readers.ToList().ForEach(reader => Own(reader));

        var reads = Options.Number("reads");
        var reading = Task.WhenAll(readers.Select(reader => ReadAsync(reader, "under writes", (reads + readers.Length - 1) / readers.Length)));
        await WriteUntilAsync(checkpoint, reading);
        await reading;
        await StepAsync("two hosts hang", () => ReadAtLastHostAsync(reads / 10));

        foreach (var (section, position, version) in _seen.Keys)
            if (_committed.GetValueOrDefault((section, position), -1) != version)
                Report.Fault($"section {section} never had version {version} at position {position}");
    }

    private static byte[] ValueOf(int section, long version)
    {
        var random = new Random((int)version);
        var sizeMax = section < LargeSections ? 1 << 20 : 20_000;
        var value = new byte[version % 5 == 0 ? sizeMax : random.Next(sizeof(long), sizeMax)];
        value.AsSpan().Fill((byte)version);
        BinaryPrimitives.WriteInt64LittleEndian(value, version);
        return value;
    }

    /// <summary>From then on, every section has existed throughout.</summary>
    private async Task<CheckpointClient> ConnectWhenShownAsync(TrialHost host)
    {
        var client = await CheckpointClient.ConnectAsync(host.QuietOptions, Cancel);
        await Wait.ForAsync(
            $"the last section in the map of {host.Name}",
            async () => await client.TryReadStaleAsync(Name, $"{Sections - 1}", Cancel) is not null,
            Patience,
            Cancel);
        return client;
    }

    private async Task WriteAsync(ICheckpoint checkpoint, int section, long version)
    {
        await checkpoint.SetAsync($"{section}", ValueOf(section, version), cancel: Cancel);
        var written = await checkpoint.ReadSectionAsync($"{section}", size: 0, Cancel);
        _committed[(section, written.Position.Sequence)] = version;
    }

    private async Task WriteUntilAsync(ICheckpoint checkpoint, Task end)
    {
        var filler = new byte[15_000];
        for (long version = Sections; !end.IsCompleted; version++)
        {
            await WriteAsync(checkpoint, Random.Next(Sections), version);
            var step = (version - Sections) % (2 * Fillers);
            if (step < Fillers)
                await checkpoint.SetAsync($"filler {step}", filler, cancel: Cancel);
            else
                await checkpoint.DeleteSectionAsync($"filler {step - Fillers}", Cancel);
            Report.Count("cycles", count: step == (2 * Fillers) - 1 ? 1 : 0);
        }
    }

    private async Task ReadAsync(CheckpointClient client, string when, int count)
    {
        for (var read = 0; read < count; read++)
        {
            var section = read % Sections;
            var found = await Wait.RetryAsync(() => client.TryReadStaleAsync(Name, $"{section}", Cancel), IsRetried, Patience, Cancel);
            Report.Count("reads", when);
            Check(client.HostName, section, found);
        }
    }

    private bool IsRetried(AisStatus status)
    {
        Report.Count("retries");
        return status == AisStatus.TryAgain;
    }

    private void Check(string host, int section, SectionContent? found)
    {
        if (found is null)
            Report.Fault($"{host} misses section {section}");
        else if (!BinaryPrimitives.TryReadInt64LittleEndian(found.Data.Span, out var version) || !found.Data.Span.SequenceEqual(ValueOf(section, version)))
            Report.Fault($"{host} has returned a torn section {section} of {found.Data.Length} bytes");
        else
            _seen[(section, found.Position.Sequence, version)] = true;
    }

    private async Task ReadAtLastHostAsync(int count)
    {
        var last = Hosts[2];
        Hosts[0].Stop();
        Hosts[1].Stop();
        await Wait.ForAsync($"{last.Name} to stop serving", async () => await ProgramRun.OfAsync(last.Socket, [Tool, "status"], Cancel) is { ExitCode: not 0 }, Patience, Cancel);

        await ReadAsync(await ConnectAsync(last.QuietOptions), "alone, local", count);
        await ReadAsync(await ConnectAsync(last.ClientOptions), "alone, as a cluster client", count);
        var get = await ProgramRun.OfAsync(last.Socket, [Tool, "get", "--stale", Name, "0"], Cancel);
        Report.Check(get.ExitCode == 0 && get.Text.Length > 0, $"checkpoint get --stale has ended with {get.ExitCode}");
        var plain = await ProgramRun.OfAsync(last.Socket, [Tool, "get", "--timeout", "2s", Name, "0"], Cancel);
        Report.Check(plain.ExitCode != 0, $"without --stale it has ended with {plain.ExitCode}");
    }
}
