using System.Diagnostics;
using System.Globalization;
using Checkpoint.Trials.Histories;

namespace Checkpoint.Trials.Faults;

/// <summary>What all windows together showed. Thread-safe.</summary>
public sealed class FaultReport
{
    private readonly Lock _gate = new();
    private readonly Stopwatch _since = Stopwatch.StartNew();
    private readonly SortedDictionary<AisStatus, int> _statuses = [];
    private readonly SortedDictionary<string, int> _faults = new(StringComparer.Ordinal);
    private TimeSpan _unserved;
    private int _violations;
    private int _undecided;
    private int _wrong;

    public bool IsClean => _violations == 0 && _undecided == 0 && _wrong == 0;

    /// <summary>A host that ended as none should, a client that was not served again, active programs that contradict one another, or the run broke off.</summary>
    public void AddWrong()
    {
        lock (_gate)
            _wrong++;
    }

    /// <summary>One of the kind has struck, and the service was back.</summary>
    public void Add(string kind)
    {
        lock (_gate)
            _faults[kind] = _faults.GetValueOrDefault(kind) + 1;
    }

    /// <param name="unserved">For how long no change was acknowledged at most.</param>
    public void Add(IEnumerable<AisStatus> statuses, Answer answer, TimeSpan unserved)
    {
        lock (_gate)
        {
            _violations += answer == Answer.Violated ? 1 : 0;
            _undecided += answer == Answer.Undecided ? 1 : 0;
            _unserved = unserved > _unserved ? unserved : _unserved;
            foreach (var status in statuses)
                _statuses[status] = _statuses.GetValueOrDefault(status) + 1;
        }
    }

    /// <summary>One line.</summary>
    public override string ToString()
    {
        lock (_gate)
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{_faults.Values.Sum()} faults in {_since.Elapsed.TotalMinutes:0.0} minutes ({TextOf(_faults)}), no service for {_unserved.TotalSeconds:0.0} s at most, {_statuses.Values.Sum()} calls ({TextOf(_statuses)}): ")
                + $"{_violations} windows with a violation, {_undecided} undecided, {_wrong} other things wrong";
    }

    public static string TextOf<T>(IEnumerable<KeyValuePair<T, int>> counts) => string.Join(", ", counts.Select(count => $"{count.Key} {count.Value}"));
}
