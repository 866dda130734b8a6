using System.Globalization;

namespace Checkpoint.Demonstration;

/// <summary>What a worker has printed so far.</summary>
/// <param name="Host">The <c>node-name</c> of the host that it uses.</param>
public sealed record WorkerState(string Host)
{
    /// <summary>It waits for the leadership, or has had it.</summary>
    public bool HasJoined { get; init; }

    /// <summary>The timestamp at which it last began to lead; 0 for never.</summary>
    public long LedAt { get; init; }

    /// <summary>The offset from which it last began to lead.</summary>
    public long LedFrom { get; init; }

    /// <summary>The timestamp of its first acknowledged piece; 0 for none.</summary>
    public long FirstAckedAt { get; init; }

    /// <summary>The last point at which it waited to be killed.</summary>
    public long HeldAt { get; init; }

    /// <summary>Pieces that the service acknowledged to this worker.</summary>
    public long Pieces { get; init; }

    /// <summary>Where its first piece began.</summary>
    public long StartOffset { get; init; }

    /// <summary>Where its last acknowledged piece ended.</summary>
    public long EndOffset { get; init; }

    /// <summary>The pieces of the whole file, when it has reached the end.</summary>
    public long? Total { get; init; }

    public WorkerState After(string line, long timestamp) => line.Split(' ') switch
    {
        ["uses", var host] => this with { Host = host },
        ["waits"] or ["checkpoint:", "waits", ..] => this with { HasJoined = true },
        ["leads", _, _, _, var offset, ..] when Pieces == 0 =>
            this with { HasJoined = true, LedAt = timestamp, LedFrom = Number(offset), StartOffset = Number(offset), EndOffset = Number(offset) },
        ["leads", _, _, _, var offset, ..] => this with { LedAt = timestamp, LedFrom = Number(offset) },
        ["acked", _, var offset] => this with { Pieces = Pieces + 1, EndOffset = Number(offset), FirstAckedAt = FirstAckedAt > 0 ? FirstAckedAt : timestamp },
        ["holds", var point] => this with { HeldAt = Number(point) },
        ["finished", _, var pieces, ..] => this with { Total = Number(pieces) },
        _ => this,
    };

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
