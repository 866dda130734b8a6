using System.Globalization;

namespace Checkpoint.Trials.Partitions;

/// <summary>What all cuts together showed.</summary>
public sealed class PartitionReport
{
    private readonly List<(string Partition, TimeSpan Gap)> _gaps = [];
    private readonly List<string> _faults = [];

    public IReadOnlyList<string> Faults => _faults;

    public void Fault(string fault) => _faults.Add(fault);

    /// <param name="gap">The longest time without an acknowledged update at a host that went on.</param>
    public void Add(Partition partition, TimeSpan gap) => _gaps.Add((partition.Name, gap));

    public void Print(TextWriter to)
    {
        to.WriteLine();
        to.WriteLine("cut                            times  without a write: median   worst (s)");
        foreach (var way in _gaps.GroupBy(one => one.Partition))
        {
            var seconds = way.Select(one => one.Gap.TotalSeconds).Order().ToList();
            to.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{way.Key,-30} {seconds.Count,5} {seconds[seconds.Count / 2],24:0.00} {seconds[^1],7:0.00}"));
        }

        to.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{_gaps.Count} cuts, {_faults.Count} faults"));
        foreach (var fault in _faults)
            to.WriteLine($"FAULT {fault}");
    }
}
