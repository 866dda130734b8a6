using System.Collections.Concurrent;
using System.Globalization;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Handshakes;

/// <summary>What a run of <see cref="HandshakeTrial"/> showed. Thread-safe.</summary>
public sealed class HandshakeReport
{
    private const int FaultsShown = 60;

    private readonly ConcurrentQueue<string> _faults = new();
    private readonly ConcurrentDictionary<(bool IsInbound, Fault Fault), int> _cuts = new();
    private readonly ConcurrentDictionary<string, int> _errors = new();
    private long _writes;

    public int Restarts { get; set; }

    public int Joins { get; set; }

    public IReadOnlyCollection<string> Faults => _faults;

    public int Cuts => _cuts.Values.Sum();

    public void Fault(string fault) => _faults.Enqueue(fault);

    public void Cut(bool isInbound, Fault fault) => _cuts.AddOrUpdate((isInbound, fault), 1, (_, count) => count + 1);

    /// <summary>A client may be told TRY_AGAIN or TIMEOUT while hosts come and go; it may not lose what was acknowledged.</summary>
    public void Add(string when, string writer, Gap gap, IReadOnlyList<string> told)
    {
        Interlocked.Add(ref _writes, gap.Writes);
        foreach (var line in told)
            if (line.StartsWith("error ", StringComparison.Ordinal))
                _errors.AddOrUpdate(string.Join(' ', line.Split(' ').Skip(1).Take(2)), 1, (_, count) => count + 1);
            else if (!line.StartsWith("slow ", StringComparison.Ordinal)) // An open that takes long: not what this trial is about.
                Fault($"{when}: {writer}: {line}");
    }

    public void Print(TextWriter to)
    {
        to.WriteLine();
        foreach (var fault in _faults.Take(FaultsShown))
            to.WriteLine($"FAULT {fault}");
        foreach (var way in _cuts.GroupBy(cut => cut.Key.IsInbound).OrderBy(way => way.Key))
            to.WriteLine($"{(way.Key ? "inbound" : "outbound")}: {string.Join(", ", way.OrderBy(cut => cut.Key.Fault).Select(cut => $"{cut.Key.Fault} {cut.Value}"))}");
        to.WriteLine($"calls that were told of hosts that came and went: {string.Join(", ", _errors.OrderBy(error => error.Key).Select(error => $"{error.Key} {error.Value}"))}");
        to.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{Cuts} handshakes broken off, {Restarts} restarts, {Joins} joins and leaves; {_writes} writes, {_errors.Values.Sum()} errors; {_faults.Count} faults"));
    }
}
