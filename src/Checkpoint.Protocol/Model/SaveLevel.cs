namespace Checkpoint.Protocol;

/// <summary>What a stop or a power cut of all hosts does to a checkpoint. It is fixed at the checkpoint's creation.</summary>
public enum SaveLevel : byte
{
    /// <summary>The checkpoint is lost.</summary>
    Memory,

    /// <summary>A stop loses nothing, and a power cut about the last second.</summary>
    Background,

    /// <summary>No acknowledged update is lost.</summary>
    Fsync,
}
