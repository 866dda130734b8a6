namespace Checkpoint.Protocol;

/// <summary>What the hosts know of the checkpoint in which Checkpoint.AkkaHosting keeps its leases.</summary>
internal static class AkkaLeases
{
    /// <summary>Enough for a reservation, which has a name of up to 206 bytes and an owner's address.</summary>
    public const int GrowthMaxBytes = 4096;

    public static readonly CheckpointName Checkpoint = new("akka-leases");
}
