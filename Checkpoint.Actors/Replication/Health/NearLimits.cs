using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Finds the checkpoints that will soon reach their MaxSections. A full one does not count: many programs fill theirs by design, and
/// <see cref="LimitRefusals"/> tells if it refuses a write. Nor does a cache, which evicts at its limit.
/// </summary>
internal sealed class NearLimits(MachineContext context, Replicas replicas)
{
    private const double WarningRatio = 0.8;
    private const int AlarmsMax = 8;

    /// <summary>A search visits every checkpoint, and each status of the host asks for the result.</summary>
    private const long KeptTime = 5 * AisTime.NanosecondsPerSecond;

    private long _keptUntil = long.MinValue;
    private (double Ratio, List<Alarm> Alarms) _found = (0, []);

    /// <summary>The highest share of MaxSections that a checkpoint uses.</summary>
    public double Ratio => Find().Ratio;

    public IReadOnlyList<Alarm> Alarms => Find().Alarms;

    private static double RatioOf(Replica replica)
    {
        if (replica is not { IsJournal: false, State.Unlinked: false, Table: { } table })
            return 0;
        var limit = table.Attributes.MaxSections;
        return table.Count < limit ? table.Count / (double)limit : 0;
    }

    /// <summary>Any entry tells. Only a cache that shares the hosts' memory has a mark in its attributes.</summary>
    private static bool IsCache(SectionTable table)
    {
        if (table.Attributes.MaxSectionIdSize < CacheFormat.IdMaxBytes)
            return false;

        // With this filter, the lister reserves no room for all ids.
        using var lister = new SectionLister(table, SectionsChosen.GreaterOrEqual, 0, null);
        var isAtEnd = false;
        while (lister.Ids.Count == 0 && !isAtEnd)
            isAtEnd = lister.Step(1);
        if (lister.Ids.Count == 0)
            return false;
        Span<byte> mark = stackalloc byte[CacheFormat.Mark.Length];
        table.Find(lister.Ids[0].Bytes.Span).CopyTo(CacheFormat.MarkAt, mark);
        return mark.SequenceEqual(CacheFormat.Mark);
    }

    private static Alarm AlarmOf(Replica replica) => new(
        Alarm.LimitNear,
        $"{replica.Name} has {replica.Table!.Count} sections, and its MaxSections is {replica.State.Limits.MaxSections}",
        "if its program needs more, raise the limit: checkpoint raise NAME --max-sections N",
        [])
    {
        PrivateSubject = $"{replica.Name}",
    };

    private (double Ratio, List<Alarm> Alarms) Find()
    {
        if (context.Now < _keptUntil)
            return _found;
        _keptUntil = context.Now + KeptTime;
        _found = (0, []);
        foreach (var replica in replicas.All)
        {
            var ratio = RatioOf(replica);
            var isNamed = ratio >= WarningRatio && _found.Alarms.Count < AlarmsMax;
            if ((ratio <= _found.Ratio && !isNamed) || IsCache(replica.Table!))
                continue;
            _found.Ratio = Math.Max(_found.Ratio, ratio);
            if (isNamed)
                _found.Alarms.Add(AlarmOf(replica));
        }

        return _found;
    }
}
