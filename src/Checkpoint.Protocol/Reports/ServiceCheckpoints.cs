namespace Checkpoint.Protocol;

/// <summary>The checkpoints that the service and its packages keep for themselves, and how each differs from a program's.</summary>
internal static class ServiceCheckpoints
{
    private static readonly Treatment Ordinary = new(ReserveUse.None, Level: null, IsExported: true, IsMirrored: true);

    private static readonly (CheckpointName Name, Treatment Treatment)[] Table =
    [
        // A job must get a leader while others keep the hosts full. A claim ends with its process, so no copy of it is of any use.
        (ActiveNames.Checkpoint, new(ReserveUse.All, SaveLevel.Memory, IsExported: false, IsMirrored: false) { IsDisposable = true }),

        // Akka's split brain resolver downs its own side if it gets no lease.
        (AkkaLeases.Checkpoint, Ordinary with { Reserve = ReserveUse.Half, ReserveGrowthMaxBytes = AkkaLeases.GrowthMaxBytes }),

        // The hosts must still miss a mirror after they have restarted. Its reports mean nothing to another cluster.
        (MirrorReport.Checkpoint, new(ReserveUse.None, SaveLevel.Background, IsExported: false, IsMirrored: false)),

        // A site that is full, or that loses power just after a promotion, must not take writes to the moved checkpoints either.
        (MoveRecord.Checkpoint, new(ReserveUse.All, SaveLevel.Fsync, IsExported: false, IsMirrored: false)),
    ];

    public static Treatment TreatmentOf(CheckpointName name)
    {
        foreach (var row in Table)
            if (row.Name.Equals(name))
                return row.Treatment;
        return Ordinary;
    }

    /// <param name="Reserve">How much of the hosts' memory reserve it may take to be created and to grow.</param>
    /// <param name="Level">Its level on hosts that have stores; null if the configuration decides.</param>
    internal sealed record Treatment(ReserveUse Reserve, SaveLevel? Level, bool IsExported, bool IsMirrored)
    {
        /// <summary>A write that adds more is treated like that of any program.</summary>
        public long ReserveGrowthMaxBytes { get; init; } = long.MaxValue;

        /// <summary>Its content ends with the sessions that own it, so its loss is no alarm, and keeps no host from leaving.</summary>
        public bool IsDisposable { get; init; }
    }
}
