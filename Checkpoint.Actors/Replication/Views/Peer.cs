using Checkpoint.Actors.Diagnostics;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>What this host knows of another one from its heartbeats.</summary>
internal sealed class Peer(HostId host)
{
    /// <summary>A smaller jump of its clock is made up for by the allowance for drift within seconds.</summary>
    private const long JumpMin = 500 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Heartbeats in a row that have to show a jump.</summary>
    private const int JumpBeats = 3;

    private readonly GapCounts _gaps = new();
    private readonly Durations _spread = new();

    private long _measuredAt;
    private long _newestSentAt = long.MinValue;
    private int _jumpBeats;

    public HostId Host { get; } = host;

    /// <summary>From when on it counts as heard: when the last heartbeat came, by our clock; doubt moves it back, a stand-still of ours forth.</summary>
    public long HeardAt { get; set; } = long.MinValue;

    /// <summary>When the last heartbeat came, by our clock.</summary>
    public long CameAt { get; private set; } = long.MinValue;

    /// <summary>When its last message of any kind came, by our clock.</summary>
    public long SaidAt { get; set; } = long.MinValue;

    /// <summary>When a heartbeat last showed that the link had been interrupted, in either direction.</summary>
    public long InterruptedAt { get; set; } = long.MinValue;

    /// <summary>A connection with it has ended, and no heartbeat has come since.</summary>
    public bool IsDoubted { get; set; }

    /// <summary>When the last doubt began.</summary>
    public long DoubtedAt { get; set; }

    /// <summary>As <see cref="Heartbeats.IsDead"/>, without looking for it.</summary>
    public bool IsDead { get; set; }

    /// <summary>When this host learnt that the process is gone; null while it is not known to be.</summary>
    public long? DeadAt { get; set; }

    /// <summary>It went by its own will, and had handed everything over.</summary>
    public bool HasLeft { get; set; }

    /// <summary>Its last heartbeat said that it hears us.</summary>
    public bool HearsUs { get; set; }

    /// <summary>The hosts that it hears, as of its last heartbeat.</summary>
    public IReadOnlyList<HostId> Hears { get; set; } = [];

    /// <summary>When a client last needed an answer from its entities or sessions. It matters only while it is joining.</summary>
    public long AwaitedAt { get; set; } = long.MinValue;

    /// <summary>The newest view that it said it has adopted.</summary>
    public long View { get; set; }

    /// <summary>The newest row that it said it knows while it was in no view.</summary>
    public long RowKnownOutside { get; set; }

    /// <summary>Its last heartbeat said that its start is over, and that it is full for every checkpoint.</summary>
    public bool HasArrived { get; set; }

    /// <summary>Any of its heartbeats said so; those during a view change do not.</summary>
    public bool HasEverArrived { get; set; }

    /// <summary>Its last heartbeat said that it cannot run entities yet.</summary>
    public bool LacksShard { get; set; }

    /// <summary>It has the START of <see cref="View"/>.</summary>
    public bool IsStarted { get; set; }

    /// <summary>When we sent the newest heartbeat that it has answered in the present view: a lease counts from there.</summary>
    public long LeaseFrom { get; set; } = long.MinValue;

    public long RowSentAt { get; set; } = long.MinValue;

    public long ProbedAt { get; set; } = long.MinValue;

    /// <summary>Bytes of new data that it still takes from us, counted from <see cref="Received"/>.</summary>
    public long Credit { get; set; } = long.MaxValue;

    public long Received { get; set; }

    /// <summary>Its last heartbeat said that it has no memory for sections that grow.</summary>
    public bool IsOutOfMemory { get; set; }

    /// <summary>As of its last heartbeat; null if it has no store.</summary>
    public StoreMetadata? Store { get; set; }

    /// <summary>Its last heartbeat said that its store cannot be written.</summary>
    public bool IsStoreFailing { get; set; }

    /// <summary>Our monotonic clock minus its own, at most the shortest delay too high; null before the first heartbeat.</summary>
    public long? ClockOffset { get; private set; }

    /// <summary>Between the wall clocks.</summary>
    public ClockSkew Skew { get; } = new();

    /// <summary>It answers no heartbeat of an older view than <paramref name="view"/> any more, so it renews no lease of one.</summary>
    public bool HasGoneOnTo(long view) => View >= view || RowKnownOutside >= view;

    /// <summary>Whether a later heartbeat has overtaken this one. Those of two views may have the same time.</summary>
    public bool HasSentNewerThan(HostMessage.Beat beat) => (_newestSentAt, View).CompareTo((beat.SentAt, beat.View)) > 0;

    /// <summary>A heartbeat came.</summary>
    public void Hear(long now)
    {
        if (CameAt != long.MinValue)
        {
            _gaps.Record(now - CameAt);
            _spread.Record(now - CameAt);
        }

        HeardAt = CameAt = now;
        IsDoubted = false;
    }

    /// <summary>Between two heartbeats, in few buckets.</summary>
    public Spread Spread() => _spread.Read();

    /// <summary>Between two heartbeats.</summary>
    public SessionProtocol.HeartbeatGaps Gaps() => _gaps.Summary();

    /// <summary>
    /// The smallest difference seen is the best one. It may creep up by as much as clocks may drift against each other: too low an offset
    /// would take requests for late. It is measured anew when the peer's clock has stood still, as in a paused virtual machine:
    /// then its new heartbeats seem much older than the last one of ours that it has answered.
    /// </summary>
    public void MeasureClock(long sentAt, long now, int driftPercent)
    {
        var sample = Saturating.Subtract(now, sentAt);
        var drift = Saturating.Multiply(now - _measuredAt, driftPercent) / 100;
        if (sentAt > _newestSentAt)
        {
            var seemsSentAt = Saturating.Add(sentAt, ClockOffset ?? sample);
            _jumpBeats = Saturating.Add(seemsSentAt, JumpMin) < LeaseFrom ? _jumpBeats + 1 : 0;
            _newestSentAt = sentAt;
        }

        if (_jumpBeats == JumpBeats)
            (ClockOffset, _jumpBeats) = (null, 0);
        ClockOffset = ClockOffset is { } known ? Math.Min(Saturating.Add(known, drift), sample) : sample;
        _measuredAt = now;
    }
}
