namespace Checkpoint.Trials.Relays;

/// <summary>What each tracker was told, and whether all were told the same changes in the same order. Thread-safe.</summary>
public sealed class SeenMemberships
{
    private readonly Dictionary<string, List<Seen>> _trackers = [];

    public int TrackerCount => Locked(() => _trackers.Count);

    public int ChangeCount => Locked(() => Changes.DistinctBy(seen => seen.Number).Count());

    private IEnumerable<Seen> Changes => _trackers.Values.SelectMany(all => all).Where(seen => seen.Number > 0);

    /// <param name="members">Each with its id and its first view.</param>
    public void Add(string tracker, long number, IEnumerable<(uint Id, long Since)> members)
    {
        lock (_trackers)
        {
            _trackers.TryAdd(tracker, []);
            var all = _trackers[tracker];

            // A C program gets two callbacks with one number if a node has restarted between two views that it sees.
            if (number > 0 && all.LastOrDefault()?.Number == number)
                all.RemoveAt(all.Count - 1);
            all.Add(new(number, [.. members.Order()]));
        }
    }

    /// <param name="line">From tracker.c: "NUMBER ID:SINCE...", or "0" if its own node is out.</param>
    /// <returns>Always true, which means that the line is dealt with.</returns>
    public bool AddLine(string tracker, string line)
    {
        var words = line.Split(' ');
        Add(tracker, long.Parse(words[0]), words[1..].Select(word => word.Split(':')).Select(member => (uint.Parse(member[0]), long.Parse(member[1]))));
        return true;
    }

    public bool AreAllAtOneChange(int trackers, int members) => Locked(() =>
        _trackers.Count == trackers
        && _trackers.Values.All(all => all[^1].Members.Length == members)
        && _trackers.Values.DistinctBy(all => all[^1].Number).Count() == 1);

    /// <summary>A tracker may miss changes only while its own node is out: a C program is told so, and a host then has a new first view.</summary>
    public List<string> Disagreements() => Locked(() =>
    {
        var byNumber = Changes.ToLookup(seen => seen.Number);
        var numbers = byNumber.Select(same => same.Key).Order().ToList();
        List<string> faults = [.. byNumber.Where(same => same.Any(seen => !seen.Members.SequenceEqual(same.First().Members)))
            .Select(same => $"change {same.Key} has different members for different trackers")];
        foreach (var (tracker, all) in _trackers)
        {
            var steps = all.Zip(all.Skip(1)).Where(step => step.First.Number > 0 && step.Second.Number > 0);
            foreach (var (before, after) in steps)
            {
                var distance = numbers.BinarySearch(after.Number) - numbers.BinarySearch(before.Number);
                var hasJustJoined = tracker.StartsWith(".NET at node", StringComparison.Ordinal) && after.Members.Any(member => member.Since == after.Number);
                if (distance < 1 || (distance > 1 && !hasJustJoined))
                    faults.Add($"{tracker} saw change {after.Number} right after {before.Number}");
            }
        }

        return faults;
    });

    public override string ToString() =>
        Locked(() => string.Join(", ", _trackers.Select(tracker => $"{tracker.Key}: {tracker.Value[^1].Members.Length} in {tracker.Value[^1].Number}")));

    private T Locked<T>(Func<T> read)
    {
        lock (_trackers)
            return read();
    }

    private sealed record Seen(long Number, (uint Id, long Since)[] Members);
}
