namespace Checkpoint;

/// <summary>A call of the Checkpoint Service that did not end in SA_AIS_OK. The message says what came of it and what to do next.</summary>
public sealed class CheckpointException : Exception
{
    /// <summary>For tests of an application; the client makes its own.</summary>
    public CheckpointException(AisStatus status, string? reason, int erroneousIndex = -1)
        : base(string.Join(". ", new[] { string.IsNullOrEmpty(reason) ? $"{status}" : $"{status}: {reason.TrimEnd('.')}", Next(status) }.OfType<string>()))
    {
        Status = status;
        Reason = reason ?? "";
        ErroneousIndex = erroneousIndex;
    }

    /// <summary>What callers branch on. <see cref="AisStatus.Timeout"/>: it may have been done, once; <see cref="AisStatus.TryAgain"/>: it was not.</summary>
    public AisStatus Status { get; }

    /// <summary>What an operator reads: what was refused, with the value and the limit. Empty when the service gave none.</summary>
    public string Reason { get; }

    /// <value>The first bad element of a vector read or write, or -1.</value>
    public int ErroneousIndex { get; }

    internal RefusalCause Cause { get; init; }

    /// <summary>What to do now, for whoever finds the message in a log; null where the reason says it.</summary>
    private static string? Next(AisStatus status) => status switch
    {
        AisStatus.TryAgain => "Nothing was done: try again",
        AisStatus.Timeout => "It was applied at most once: read before you retry",
        AisStatus.Unavailable => "The host is not serving: try again when the client has found another",
        AisStatus.NoResources or AisStatus.NoMemory => "Nothing was done: a limit of the service is reached, 'checkpoint status' shows them",
        AisStatus.BadHandle => "The client, the handle or the checkpoint is gone: open it again",
        AisStatus.Version => "Client and hosts are of different releases",
        _ => null,
    };
}
