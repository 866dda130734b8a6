namespace Checkpoint;

/// <summary>SaCkptSectionsChosenT: the filter of an iteration (ais-ckpt 2.8).</summary>
public enum SectionsChosen : byte
{
    /// <summary>Those that never expire.</summary>
    Forever = 1,

    /// <summary>Those that expire at a time or before.</summary>
    LessOrEqual = 2,

    /// <summary>Those that expire at a time or later.</summary>
    GreaterOrEqual = 3,

    /// <summary>Those whose content is lost.</summary>
    Corrupted = 4,

    /// <summary>All.</summary>
    Any = 5,
}
