namespace Checkpoint.Trials.Peers;

public enum PeerOperation
{
    /// <summary>Answered when three processes have it: WR_ALL_REPLICAS; SET and WAIT 2.</summary>
    SyncWrite,

    /// <summary>Answered when one has it: WR_ACTIVE_REPLICA, the active one on the client's host; SET.</summary>
    AsyncWrite,

    /// <summary>Of a section that the shared-memory cache has.</summary>
    Read,

    /// <summary>Of a section that is too large for the cache: each read asks the host.</summary>
    UncachedRead,

    /// <summary>Nine reads to one synchronous write, all clients on the same sections.</summary>
    Mix,

    /// <summary>A new section with each operation.</summary>
    Create,

    /// <summary>Not timed: the resident memory that a section costs.</summary>
    Memory,
}
