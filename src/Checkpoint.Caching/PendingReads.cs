namespace Checkpoint.Caching;

/// <summary>
/// Decides when this server's reads are recorded. An entry is touched at most once per period: at its first read, or at the period's end
/// if this server has already touched or set it in the period. Times are monotonic and start at zero. Not thread-safe.
/// <para>
/// Only an eviction needs the records. So a busy server extends the period while it keeps seeing that the cache is less than half full.
/// That delays records but drops none, and the period ends by itself when the checks fail.
/// </para>
/// </summary>
internal sealed class PendingReads(TimeSpan period)
{
    /// <summary>With fewer entries in use, the touches cost no more than the checks for room.</summary>
    private const int BusyEntries = 1024;

    /// <summary>The size of each set. Reads of further entries are not recorded until there is room again.</summary>
    private const int EntriesMax = 131_072;

    private const int ChecksPerPeriod = 8;

    /// <summary>A cache with a shorter period is so small that it could fill up between two checks.</summary>
    private static readonly TimeSpan ExtensiblePeriod = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ExtendedPeriod = TimeSpan.FromSeconds(30);

    private readonly HashSet<SectionId> _recent = [];
    private readonly HashSet<SectionId> _due = [];

    /// <summary>The value is the time at which the entry expires, after which a touch would only fail.</summary>
    private readonly Dictionary<SectionId, TimeSpan> _deferred = [];

    private TimeSpan _periodBegan;
    private TimeSpan _hasRoomUntil;
    private TimeSpan _nextCheck;

    public bool IsEmpty => _due.Count == 0 && _deferred.Count == 0;

    /// <summary>When the next touch or check for room is due.</summary>
    public TimeSpan NextWork => _due.Count > 0 ? TimeSpan.Zero : Earlier(PeriodEnd, NextCheck);

    public TimeSpan NextCheck => MayExtend ? _nextCheck : TimeSpan.MaxValue;

    private bool MayExtend => period >= ExtensiblePeriod && _recent.Count is >= BusyEntries and < EntriesMax / 2;

    private TimeSpan PeriodEnd
    {
        get
        {
            var usual = _periodBegan + period;
            var extended = Earlier(_hasRoomUntil, _periodBegan + ExtendedPeriod);
            return MayExtend && extended > usual ? extended : usual;
        }
    }

    /// <param name="life">How long the entry lives at most, unless it is used again.</param>
    public void WasRead(SectionId id, TimeSpan life, TimeSpan now)
    {
        EndPeriodIfOver(now);
        if (_recent.Contains(id))
        {
            _deferred[id] = now + life;
        }
        else if (_due.Count < EntriesMax && _recent.Count < EntriesMax)
        {
            _recent.Add(id);
            _due.Add(id);
        }
    }

    public void WasSet(SectionId id, TimeSpan now)
    {
        EndPeriodIfOver(now);
        Forget(id);
        if (_recent.Count < EntriesMax)
            _recent.Add(id);
    }

    public void Forget(SectionId id)
    {
        _deferred.Remove(id);
        _due.Remove(id);
    }

    /// <param name="hasRoom">The cache was less than half full.</param>
    /// <param name="asked">When the check began.</param>
    public void Checked(bool hasRoom, TimeSpan asked)
    {
        _hasRoomUntil = hasRoom ? asked + (period / 2) : TimeSpan.Zero;
        _nextCheck = asked + (period / ChecksPerPeriod);
    }

    /// <returns>The entries to touch now.</returns>
    public SectionId[] TakeDue(TimeSpan now)
    {
        EndPeriodIfOver(now);
        SectionId[] due = [.. _due];
        _due.Clear();
        return due;
    }

    public void EndPeriod(TimeSpan now)
    {
        _periodBegan = now;
        _recent.Clear();
        _recent.UnionWith(_deferred.Where(read => read.Value > now).Select(read => read.Key));
        _due.UnionWith(_recent.Take(EntriesMax - _due.Count));
        _deferred.Clear();
    }

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private void EndPeriodIfOver(TimeSpan now)
    {
        if (now >= PeriodEnd)
            EndPeriod(now);
    }
}
