using System.Globalization;

namespace Checkpoint.Protocol;

/// <summary>Whether a host could go on without the others. The numbers are sent to clients.</summary>
public enum HostReadiness : byte
{
    /// <summary>It is silent, leaving, or in a view change.</summary>
    Unknown,

    /// <summary>It holds every checkpoint, in memory and in its store.</summary>
    Ready,

    CatchingUp,

    /// <summary>It holds every checkpoint in memory, but not yet in its store.</summary>
    Saving,

    StoreFailing,

    /// <summary>It has discarded the content of a replica.</summary>
    Quarantined,
}

/// <summary>One host of the view, as the answering host knows it.</summary>
/// <param name="Release">Null while it is not a member of Akka's cluster.</param>
public sealed record HostReport(HostId Host, HostRelease? Release, HostReadiness Readiness)
{
    /// <summary>While it catches up: the checkpoints of which it has no full replica yet.</summary>
    public int CheckpointsLeft { get; init; }

    /// <summary>While it catches up: about how much content it has. Transfers between two other hosts count when they end.</summary>
    public long BytesCopied { get; init; }

    /// <summary>The readiness, for operators.</summary>
    public string Text => Readiness switch
    {
        HostReadiness.Ready => "ready",
        HostReadiness.CatchingUp => string.Create(
            CultureInfo.InvariantCulture,
            $"catching up: {BytesCopied >> 20} MiB copied, {CheckpointsLeft} checkpoint{(CheckpointsLeft == 1 ? "" : "s")} to go"),
        HostReadiness.Saving => "writing its store",
        HostReadiness.StoreFailing => "its store is failing",
        HostReadiness.Quarantined => "a replica is quarantined",
        _ => "unknown",
    };
}
