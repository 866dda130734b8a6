namespace Checkpoint.Trials.Promises;

/// <summary>
/// S18. Reads whole checkpoints at the socket of each host. A host answers for a synchronous one from its own replica; of an asynchronous one only the counts of its
/// list are its own.
/// </summary>
public sealed class HostComparison(IReadOnlyList<TrialHost> hosts, Action<string> wrong)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private const string Sections = "sections compared";

    public Tally Tally { get; } = new("S18", wrong, Rest.Judged, Rest.NotJudged, Sections);

    public Task AtRestAsync(string checkpoint, CancellationToken cancel) => Rest.JudgeAsync(Tally, () => DifferenceAsync(checkpoint, cancel), cancel);

    private async Task<string?> DifferenceAsync(string checkpoint, CancellationToken cancel)
    {
        try
        {
            var copies = await Task.WhenAll(hosts.Select(host => CopyAsync(host, checkpoint, cancel)));
            if (Judges.Same(copies) is { } difference)
                return $"{checkpoint}: {difference}";
            Tally.Add(Sections, copies[0].Sections.Count);
            return null;
        }
        catch (CheckpointException fault) when (fault.Status == AisStatus.NotExist)
        {
            return $"{checkpoint}: {fault.Message}"; // If a section has just expired, the next look is right.
        }
    }

    private static async Task<HostCopy> CopyAsync(TrialHost host, string checkpoint, CancellationToken cancel)
    {
        if (!host.IsReady)
            throw new CheckpointException(AisStatus.TryAgain, $"{host.Name} is not filled yet, or does not serve");
        await using var client = await CheckpointClient.ConnectAsync(host.LocalOptions with { ConnectTimeout = ConnectTimeout }, cancel);
        var handle = await client.OpenAsync(checkpoint, OpenFlags.Read, cancel); // Is closed with the client.
        var whole = await handle.SectionsAsync(cancel: cancel).Select(section => new ReadElement(section.Id, 0, ReadElement.Whole)).ToListAsync(cancel);
        var data = whole.Count == 0 ? [] : await handle.ReadAsync(whole, cancel);
        var status = await handle.GetStatusAsync(cancel);
        var own = (await client.ListAsync(cancel)).FirstOrDefault(held => held.Incarnation == handle.Incarnation);
        return new HostCopy(
            host.Name,
            whole.Zip(data).DistinctBy(section => section.First.Id).ToDictionary(section => section.First.Id.ToString(), section => section.Second.ToArray()),
            [(status.SectionCount, status.UsedBytes), (own?.SectionCount ?? 0, own?.UsedBytes ?? 0)]);
    }
}
