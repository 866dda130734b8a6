using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>How far one other host is, as the orderer of one incarnation sees it.</summary>
internal sealed class OrdererPeer(HostId host, bool isFull, long acked)
{
    private long _rewoundAt = long.MinValue;
    private long _rewoundTo = -1;

    public HostId Host { get; } = host;

    /// <summary>Its acknowledgement counts.</summary>
    public bool IsFull { get; set; } = isFull;

    /// <summary>It has everything up to here in its log.</summary>
    public long Acked { get; set; } = acked;

    /// <summary>Sent up to here, lost or not.</summary>
    public long Sent { get; set; } = acked;

    public long MarkSent { get; set; }

    /// <summary>Up to this sequence, it hears of each commit at once.</summary>
    public long AwaitedCommit { get; set; }

    /// <summary>It has applied everything up to here.</summary>
    public long MarkAcked { get; set; }

    /// <summary>It has set its copy aside; null while it has not said either in this tenure.</summary>
    public bool? IsSetAside { get; set; }

    /// <summary>The last sequences of the messages with entries that are on their way.</summary>
    public Queue<long> Rounds { get; } = new();

    public long ResendAt { get; set; } = long.MinValue;

    public long Backoff { get; set; }

    /// <summary>Set until the newcomer counts.</summary>
    public FillSource? Fill { get; set; }

    /// <summary>What holds between two steps, once the primary has all updates of the earlier views.</summary>
    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify(Replica primary)
    {
        Invariant.Require(Acked <= Sent, "a host acknowledges only what it was sent");
        Invariant.Require(Sent <= primary.Log.End, "only updates of the log are sent");
        Invariant.Require(primary.Log.First <= Acked + 1, "the primary keeps every update that a host lacks");
        Invariant.Require(Math.Max(MarkSent, MarkAcked) <= primary.Log.End, "a host knows only of commits of updates in the log");
        Invariant.Require(IsFull == (Fill is null), "a host either counts for commits or gets a state transfer");

        var before = Acked;
        foreach (var round in Rounds)
        {
            Invariant.Require(before < round && round <= Sent, "the messages on their way are in order, sent and not acknowledged");
            before = round;
        }
    }

    /// <summary>
    /// The gap after <see cref="Acked"/> was answered less than <paramref name="interval"/> ago: several messages may
    /// tell of one gap.
    /// </summary>
    public bool HasRewound(long now, long interval) => _rewoundTo == Acked && now < _rewoundAt + interval;

    /// <summary>What it has not acknowledged is to be sent again.</summary>
    public void Rewind(long now)
    {
        _rewoundAt = now;
        _rewoundTo = Acked;
        Sent = Acked;
        Rounds.Clear();
    }
}
