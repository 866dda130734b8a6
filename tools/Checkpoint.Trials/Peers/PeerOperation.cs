namespace Checkpoint.Trials.Peers;

public enum PeerOperation
{
    /// <summary>Answered when three processes have it: WR_ALL_REPLICAS; SET and WAIT 2.</summary>
    SyncWrite,

    /// <summary>Answered when one has it: WR_ACTIVE_REPLICA, the active one on the client's host; SET.</summary>
    AsyncWrite,

    Read,

    /// <summary>A new section with each operation.</summary>
    Create,
}
