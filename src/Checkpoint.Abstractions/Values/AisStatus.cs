namespace Checkpoint;

/// <summary>SaAisErrorT: what a caller branches on. Values are those of the AIS headers (ais-ckpt 3.1).</summary>
public enum AisStatus
{
    /// <summary>Done.</summary>
    Ok = 1,

    /// <summary>The service failed at this call; its other checkpoints are as they were.</summary>
    Library = 2,

    /// <summary>The other side speaks another version.</summary>
    Version = 3,

    /// <summary>A callback is asked for that was not given at initialization.</summary>
    Init = 4,

    /// <summary>The outcome is unknown: applied at most once, all of it or nothing.</summary>
    Timeout = 5,

    /// <summary>Nothing was applied, and the condition is transient.</summary>
    TryAgain = 6,

    /// <summary>An argument is wrong, or outside the checkpoint's attributes.</summary>
    InvalidParam = 7,

    /// <summary>The host has no memory left for it.</summary>
    NoMemory = 8,

    /// <summary>The handle is closed, or its checkpoint no longer exists.</summary>
    BadHandle = 9,

    /// <summary>It is in use already.</summary>
    Busy = 10,

    /// <summary>The handle was not opened for this.</summary>
    Access = 11,

    /// <summary>There is no such checkpoint, section or node.</summary>
    NotExist = 12,

    /// <summary>The name is longer than its representation allows.</summary>
    NameTooLong = 13,

    /// <summary>It exists already; of an open: with other attributes.</summary>
    Exist = 14,

    /// <summary>Every section that the checkpoint may have exists already; nothing was created.</summary>
    NoSpace = 15,

    /// <summary>The caller stopped waiting.</summary>
    Interrupt = 16,

    /// <summary>The name cannot be found.</summary>
    NameNotFound = 17,

    /// <summary>A limit of the service is reached; the reason names it.</summary>
    NoResources = 18,

    /// <summary>The service does not do this.</summary>
    NotSupported = 19,

    /// <summary>Not for a checkpoint of this kind, or not in its present state.</summary>
    BadOperation = 20,

    /// <summary>The operation failed.</summary>
    FailedOperation = 21,

    /// <summary>Communication failed.</summary>
    MessageError = 22,

    /// <summary>A queue is full.</summary>
    QueueFull = 23,

    /// <summary>A queue is not there.</summary>
    QueueNotAvailable = 24,

    /// <summary>The flags are wrong, or not together.</summary>
    BadFlags = 25,

    /// <summary>It is larger than the service takes.</summary>
    TooBig = 26,

    /// <summary>The iteration is at its end.</summary>
    NoSections = 27,

    /// <summary>There was nothing to do.</summary>
    NoOp = 28,

    /// <summary>A repair is under way.</summary>
    RepairPending = 29,

    /// <summary>Nothing is bound.</summary>
    NoBindings = 30,

    /// <summary>This node serves nobody at present.</summary>
    Unavailable = 31,
}
