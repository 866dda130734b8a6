namespace Checkpoint.Redis;

/// <summary>The first <see cref="Count"/> of the waiting commands. They run together, and share one commit.</summary>
internal sealed class Batch(List<Work> works)
{
    /// <summary>A batch ends at this many commands or keys, so that hosts apply it in one step.</summary>
    public const int CountMax = 100;

    public List<Work> Works { get; } = works;

    public int Count { get; set; } = works.Count;

    /// <summary>False for a read, which runs beside the queue.</summary>
    public bool IsQueued { get; init; }

    /// <summary>It has reached one of its limits, so more commands are likely to wait.</summary>
    public bool IsFull => Count == CountMax || Count < Works.Count;

    public int Conflicts { get; set; }

    /// <summary>One of its commits has asked for priority, and so all later ones do.</summary>
    public bool HasAskedPriority { get; set; }

    public bool WasRefused { get; set; }

    /// <summary>None of its commands has been in a commit that failed.</summary>
    public bool IsFirstTry => Conflicts == 0 && !WasRefused && !Works.Exists(static work => work.IsRetried);

    /// <summary>The connections of its commands, if the queue has gone on without them during its commit. Otherwise null.</summary>
    public HashSet<CommandSource>? Paused { get; set; }

    /// <summary>Its commands have their final replies.</summary>
    public bool IsDone { get; set; }

    /// <summary>What the first command behind the batch waits for.</summary>
    public WaitException? Wait { get; set; }
}
