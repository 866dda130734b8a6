namespace Checkpoint.Actors.Replication;

/// <summary>How far this host's store follows one replica. Numbers are sequences; -1 is none.</summary>
internal sealed class SaveProgress
{
    /// <summary>Of the present table.</summary>
    public long Committed { get; set; } = -1;

    /// <summary>Of the present table: committed, or in the cut that is under way.</summary>
    public long Sent { get; set; } = -1;

    /// <summary>Callers have been acknowledged up to here without this store.</summary>
    public long Owed { get; set; }

    /// <summary>The table came by a state transfer and is not on disk yet. That takes long, so no caller waits for it.</summary>
    public bool IsFirstCopy { get; set; }

    /// <summary>The next cut needs all parts that are newer than <see cref="Committed"/>, and not only those that changed since the last cut.</summary>
    public bool NeedsAll { get; set; } = true;

    /// <summary>A cut passed it by in the middle of a large update.</summary>
    public bool WasSkipped { get; set; }
}
