using System.Globalization;
using System.Text.RegularExpressions;

namespace Checkpoint.Trials.Restarts;

/// <summary>What all restarts together showed.</summary>
public sealed partial class RestartReport
{
    private const int SlowShown = 10;

    private readonly List<string> _faults = [];
    private readonly List<double> _leaves = [];
    private readonly List<double> _returns = [];
    private readonly Dictionary<string, double> _gaps = [];
    private readonly List<string> _slow = [];
    private long _writes;
    private int _errors;
    private int _waited;

    public IReadOnlyList<string> Faults => _faults;

    public void Fault(string fault) => _faults.Add(fault);

    public void Left(string when, TimeSpan took, int exitCode)
    {
        _leaves.Add(took.TotalSeconds);
        if (exitCode != 0)
            Fault($"{when}: exit code {exitCode}");
    }

    /// <summary>From the start of the process to its ready line.</summary>
    public void Returned(TimeSpan took) => _returns.Add(took.TotalSeconds);

    /// <param name="role">What the restarted host was to the client: "elsewhere", "moved" or "restarted".</param>
    /// <param name="told">See <see cref="IWriter.TakeFaults"/>. Slow opens and closes are told: a name's home moves with a leave.</param>
    public void Add(string when, string role, string writer, Gap gap, IReadOnlyList<string> told)
    {
        var slow = told.Where(line => line.StartsWith("slow ", StringComparison.Ordinal)).ToList();
        if (role != "restarted")
            _slow.AddRange(slow.Select(line => $"{line} s: {when}, {writer} ({role})"));
        var waited = role == "restarted" ? told.Where(line => WaitedInVain().IsMatch(line)).ToList() : [];
        _waited += waited.Count;
        var faults = told.Except(slow).Except(waited).ToList();
        _writes += gap.Writes;
        _errors += faults.Count;
        _faults.AddRange(faults.Select(fault => $"{when}: {writer} ({role}): {fault}"));
        _gaps[role] = Math.Max(_gaps.GetValueOrDefault(role), gap.Longest.TotalSeconds);
    }

    public void Print(TextWriter to)
    {
        to.WriteLine();
        if (_returns.Count == 0)
            return;
        foreach (var slow in _slow.OrderByDescending(slow => double.Parse(slow.Split(' ')[2], CultureInfo.InvariantCulture)).Take(SlowShown))
            to.WriteLine(slow);
        var gaps = string.Join(", ", _gaps.OrderBy(gap => gap.Key).Select(gap => string.Create(CultureInfo.InvariantCulture, $"{gap.Key} {gap.Value:0.00} s")));
        to.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{_leaves.Count} restarts: leaves median {Median(_leaves):0.00}, worst {_leaves.Max():0.00} s; back after median {Median(_returns):0.0}, worst {_returns.Max():0.0} s; {_writes} writes, {_errors} errors, {_waited} calls that had no host in their time, {_slow.Count} slow opens and closes; longest gaps: {gaps}; {_faults.Count} faults"));
    }

    /// <summary>TRY_AGAIN when the library's limit of 14 s is over: the host was away for longer, which <see cref="Returned"/> tells.</summary>
    [GeneratedRegex("^error [a-z]+ 6 after 14")]
    private static partial Regex WaitedInVain();

    private static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);
}
