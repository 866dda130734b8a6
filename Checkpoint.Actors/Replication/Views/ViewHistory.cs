using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// The ancestors of a host's newest view. They distinguish a journal that lost rows from one that other hosts have continued.
/// </summary>
internal sealed class ViewHistory
{
    /// <summary>More than the journal keeps.</summary>
    private const int KeptMax = 128;

    private readonly SortedList<long, View> _views = [];

    /// <summary>
    /// Whether the row is a successor of <paramref name="latest"/> in which this host has been a member without interruption.
    /// </summary>
    public static bool Follows(View row, View latest, HostId self) =>
        row.Number > latest.Number && row.Cluster == latest.Cluster && row.Previous.SequenceEqual(latest.Hosts) && Shares(row, latest, self);

    public void Add(View view)
    {
        _views[view.Number] = view;
        if (_views.Count > KeptMax)
            _views.RemoveAt(0);
    }

    public void Clear() => _views.Clear();

    /// <param name="rows">What the journal keeps, oldest first.</param>
    /// <param name="knownAtRead">
    /// The number of the newest view that the host knew when it asked. A read cannot show what was written after it.
    /// </param>
    /// <param name="before">The result of the last comparison.</param>
    public JournalStatus Compare(IReadOnlyList<View> rows, View latest, long knownAtRead, HostId self, JournalStatus before)
    {
        if (rows.Count == 0)
            return knownAtRead > 0 ? JournalStatus.Behind : before;
        var newest = rows[^1];
        if (latest.Cluster != Guid.Empty && newest.Cluster != Guid.Empty && newest.Cluster != latest.Cluster)
            return JournalStatus.Diverged;
        if (newest.Number < latest.Number)
            return newest.Number < knownAtRead ? CompareOlder(newest, latest) : before;

        var same = rows.FirstOrDefault(row => row.Number == latest.Number);
        if (same is not null && IsSame(same, latest))
        {
            foreach (var row in rows.Where(row => row.Number < latest.Number))
                _views.TryAdd(row.Number, row);
            return JournalStatus.Current;
        }

        // If the journal no longer has the row, the host has missed more views than the journal keeps.
        return rows.Any(row => Follows(row, latest, self)) || (same is null && before != JournalStatus.Diverged)
            ? JournalStatus.Current
            : JournalStatus.Diverged;
    }

    private JournalStatus CompareOlder(View newest, View latest)
    {
        if (_views.TryGetValue(newest.Number, out var known))
            return IsSame(known, newest) ? JournalStatus.Behind : JournalStatus.Diverged;
        return newest.Hosts.Any(host => Shares(newest, latest, host)) ? JournalStatus.Behind : JournalStatus.FarBehind;
    }

    private static bool IsSame(View one, View other) =>
        one.Proposer == other.Proposer && one.Protocol == other.Protocol && one.Hosts.SequenceEqual(other.Hosts);

    /// <summary>Both have the host, and since the same view.</summary>
    private static bool Shares(View one, View other, HostId host) =>
        one.IndexOf(host) is >= 0 and var here && other.IndexOf(host) is >= 0 and var there && one.Since[here] == other.Since[there];
}
