namespace Checkpoint;

/// <summary>
/// Tells refusals with the same status apart, so that no decision reads their sentences. The numbers are on the wire, and a later release
/// may add further ones.
/// </summary>
internal enum RefusalCause : byte
{
    /// <summary>The status says all that a decision needs.</summary>
    None = 0,

    /// <summary>The sentence about a call on a handle has a section's id. That can be a Redis key, which no log may show.</summary>
    NamesSection = 1,

    /// <summary>NOT_EXIST: the checkpoint exists, but has no active replica.</summary>
    NoActiveReplica = 2,

    /// <summary>BAD_HANDLE: the handle follows its name, and its checkpoint was unlinked rather than lost.</summary>
    Unlinked = 3,

    /// <summary>ACCESS: the write is bound to a term that has ended.</summary>
    TermEnded = 4,

    /// <summary>NO_MEMORY or NO_RESOURCES: a host has no room for more content.</summary>
    MemoryFull = 5,

    /// <summary>NO_RESOURCES: a host cannot write its store.</summary>
    StoreFailing = 6,

    /// <summary>BAD_OPERATION for a drain: the journal cannot record a view.</summary>
    NoView = 7,
}
