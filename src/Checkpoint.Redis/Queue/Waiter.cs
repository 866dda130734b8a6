namespace Checkpoint.Redis;

internal enum WaiterState
{
    /// <summary>Its command is in the queue, or in a commit.</summary>
    Looking,

    /// <summary>Its last look has found nothing.</summary>
    Asleep,

    /// <summary>It has a reason to look, and does so at its alarm.</summary>
    Delayed,
}

/// <summary>A blocking command, from its arrival to its reply.</summary>
/// <param name="number">It rises with each waiter.</param>
internal sealed class Waiter(Work work, long number)
{
    public static readonly Comparer<Waiter> ByAlarm = Comparer<Waiter>.Create((left, right) => (left.Alarm, left.Number).CompareTo((right.Alarm, right.Number)));

    public Work Work => work;

    public long Number => number;

    public KeyType Type => work.Blocking!.Type;

    public bool IsInGroup => work.Blocking!.Group is not null;

    /// <summary>The waiters of a key that have the same kind wait for the same elements.</summary>
    public (KeyType Type, string? Group) Kind => (Type, work.Blocking!.Group);

    /// <summary>What it finds, no other waiter of its kind can have.</summary>
    public bool Takes => Type != KeyType.Stream || IsInGroup;

    public long Deadline { get; } = Saturating.Add(work.BeganAt, work.Blocking!.Timeout);

    /// <summary>Its place among the waiters of each of its keys.</summary>
    public List<(SectionId Key, LinkedListNode<Waiter> Node)> Places { get; } = [];

    public WaiterState State { get; set; }

    /// <summary>When its sleep or delay ends.</summary>
    public long Alarm { get; set; }

    /// <summary>The key for which it has last let another host go first.</summary>
    public SectionId YieldedKey { get; set; }

    /// <summary>A key may have changed after its present look has read it.</summary>
    public bool MustLookAgain { get; set; }

    /// <summary>The key whose change it has yet to look at, if any.</summary>
    public SectionId? ChangedKey { get; set; }

    /// <summary>How often another client has been faster to take an element.</summary>
    public int Losses { get; set; }
}
