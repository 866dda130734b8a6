namespace Checkpoint.Trials.Peers;

/// <summary>By how many resident bytes a server grows for each section or key.</summary>
public static class MemoryMeter
{
    /// <summary>Enough for the growth to stand out from what a host's collector does.</summary>
    private const int Sections = 500_000;

    public static async Task<double> OfHostsAsync(PeerRow row, IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(hosts[0].LocalOptions, cancel);
        var attributes = new CheckpointAttributes { Retention = TimeSpan.Zero, MaxSections = 2 * Sections, MaxSectionSize = row.Bytes };
        var (checkpoint, content) = (await client.OpenOrCreateAsync($"safCkpt={row.Name}", attributes, cancel: cancel), new byte[row.Bytes]);
        await CreateAsync(Sections, Sections + (Sections / 5)); // The hosts compile, and their heaps reach their working size.
        var before = hosts.Average(host => host.Usage.ResidentBytes);
        await CreateAsync(0, Sections);
        return (hosts.Average(host => host.Usage.ResidentBytes) - before) / Sections;

        Task CreateAsync(int from, int to) => Parallel.ForAsync(
            from, to, new ParallelOptions { MaxDegreeOfParallelism = row.Clients, CancellationToken = cancel },
            async (number, stop) => await checkpoint.CreateSectionAsync(NumberedSections.IdOf(number), content, cancel: stop));
    }

    public static async Task<double> OfServersAsync(PeerRow row, RedisServers servers, CancellationToken cancel)
    {
        var (before, content) = (servers.ResidentBytes, new byte[row.Bytes]);
        await servers.FillAsync(Sections, NumberedSections.IdOf, _ => content, cancel);
        return (double)(servers.ResidentBytes - before) / Sections;
    }
}
