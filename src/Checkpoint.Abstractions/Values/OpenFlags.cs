namespace Checkpoint;

/// <summary>SaCkptCheckpointOpenFlagsT (ais-ckpt 3.1).</summary>
[Flags]
public enum OpenFlags : uint
{
    /// <summary>Nothing but status.</summary>
    None = 0,

    /// <summary>Sections may be read.</summary>
    Read = 1,

    /// <summary>Sections may be created, written and deleted.</summary>
    Write = 2,

    /// <summary>The checkpoint is created when it does not exist.</summary>
    Create = 4,
}
