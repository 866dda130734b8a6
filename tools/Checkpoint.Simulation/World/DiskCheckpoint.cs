using Checkpoint.Protocol;

namespace Checkpoint.Simulation;

/// <summary>One checkpoint of a schedule with stores. Each restore begins a new branch of its history.</summary>
internal sealed class DiskCheckpoint(IncarnationState state, SaveLevel level)
{
    /// <summary>The sections that clients write.</summary>
    public static readonly SectionId[] Sections = [.. Enumerable.Range(0, 8).Select(index => new SectionId($"s{index}"))];

    public IncarnationState State => state;

    public SaveLevel Level => level;

    /// <summary>The content after each sequence. A host that joins can save the empty table before the creation is committed.</summary>
    public Dictionary<long, string> Contents { get; } = new() { [0] = "" };

    /// <summary>For the first sequence of each branch, the sequence that it was restored from.</summary>
    public Dictionary<long, long> Bases { get; } = [];

    /// <summary>The updates that a host has put into its redo log. A crash may come before any host has applied them.</summary>
    public HashSet<long> InRedoLog { get; } = [];

    public Dictionary<ulong, long> SequenceOf { get; } = [];

    /// <summary>The highest sequence that was applied anywhere.</summary>
    public long Last { get; set; }

    /// <summary>The update that no restore may lose; 0: the checkpoint may be lost.</summary>
    public long Promised { get; set; }

    /// <summary>The promised update was answered by a host without another full replica, so only a power cut may lose it.</summary>
    public bool IsPromisedByKernel { get; set; }

    public bool IsCreated { get; set; }

    public bool WasDeletionAsked { get; set; }

    /// <summary>Every store has been complete without it.</summary>
    public bool IsGone { get; set; }

    /// <summary>Whether the content after <paramref name="sequence"/> has that update.</summary>
    public bool Has(long sequence, long update)
    {
        while (sequence >> 40 > update >> 40)
            sequence = Bases[sequence >> 40 << 40];
        return sequence >> 40 == update >> 40 && sequence >= update;
    }
}
