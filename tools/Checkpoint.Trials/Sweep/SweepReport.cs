namespace Checkpoint.Trials.Sweep;

/// <summary>What one call has cost at one scale.</summary>
/// <param name="Rate">Units per second.</param>
/// <param name="Client">Microseconds of CPU time for a unit.</param>
/// <param name="Hosts">The same, of all hosts and the relay.</param>
internal sealed record SweepSample(double Rate, double Client, double Hosts)
{
    /// <summary>The rate divided by the peer's; null if there is no peer.</summary>
    public double? Ratio { get; init; }

    public double Cpu => Client + Hosts;
}

/// <summary>The table of a sweep: a row for each call, in the order in which they were first timed.</summary>
internal sealed class SweepReport(IReadOnlyList<SweepScale> scales)
{
    private readonly OrderedDictionary<string, Dictionary<SweepScale, SweepSample>> _rows = [];

    /// <summary>Large values are a larger job, so they are compared with the peer, and not with the first scale.</summary>
    private IEnumerable<SweepScale> Others => scales.Skip(1);

    public void Add(string call, SweepScale scale, SweepSample sample)
    {
        _rows.TryAdd(call, []);
        _rows[call][scale] = sample;
    }

    public IEnumerable<string> Lines()
    {
        string[] titles = ["call", "per second", "to peer", "client µs", "hosts µs", .. Others.Select(TitleOf)];
        yield return LineOf(titles);
        yield return LineOf(titles.Select((_, column) => column == 0 ? "---" : "--:"));
        foreach (var (call, samples) in _rows)
        {
            var first = samples[scales[0]];
            string[] figures = [$"{first.Rate:0}", $"{first.Ratio:0.00}", $"{first.Client:0.#}", $"{first.Hosts:0.#}"];
            yield return LineOf([call, .. figures, .. Others.Select(scale => CellOf(scale, samples[scale], first))]);
        }

        yield return "A column with × has the CPU time of client and hosts at ten times as many, divided by that in this table.";
    }

    private static bool IsLarge(SweepScale scale) => scale.Name == "large";

    private static string TitleOf(SweepScale scale) => IsLarge(scale) ? $"{scale.Bytes >> 10} KiB to peer" : $"× {scale.Name}";

    private static string CellOf(SweepScale scale, SweepSample sample, SweepSample first) =>
        IsLarge(scale) ? $"{sample.Ratio:0.00}" : $"{sample.Cpu / first.Cpu:0.0}";

    private static string LineOf(IEnumerable<string> cells) => $"| {string.Join(" | ", cells)} |";
}
