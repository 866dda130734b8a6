namespace Checkpoint.Protocol;

/// <summary>How much of the hosts' memory reserve an update may take.</summary>
internal enum ReserveUse
{
    /// <summary>It makes a section, or makes one longer.</summary>
    None,

    /// <summary>It adds a lease of Akka. Their number has no low limit, so they leave room for the updates that add nothing.</summary>
    Half,

    /// <summary>It adds nothing, or it adds a name or a leader's claim.</summary>
    All,
}
