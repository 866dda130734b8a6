namespace Checkpoint.Trials.Histories;

/// <summary>One call of a recorded history, or the end of a section's life by its expiration time.</summary>
/// <param name="client">Who called; only for those who read it.</param>
/// <param name="parts">The sections, in the call's order. All of one call happens at one moment.</param>
/// <param name="call">When it began: nanoseconds of one monotonic clock for the whole history.</param>
/// <param name="return">When it had ended, on the same clock.</param>
public sealed class Operation(string client, OperationKind kind, IReadOnlyList<Part> parts, long call, long @return, Outcome outcome)
{
    public string Client => client;

    public OperationKind Kind => kind;

    public IReadOnlyList<Part> Parts => parts;

    public long Call => call;

    public long Return => @return;

    public Outcome Outcome => outcome;

    /// <summary>Of a created section; null is never.</summary>
    public Expiry? Expiry { get; init; }

    /// <summary>Of an <see cref="OperationKind.Expire"/>: the call that created what ends.</summary>
    public Operation? Created { get; init; }

    /// <summary>It tells what the sections were, and never changes them.</summary>
    public bool IsObservation => kind is OperationKind.Read or OperationKind.Open || outcome is Outcome.Exists or Outcome.Missing;

    /// <summary>The same call, of which nobody knows whether it was done: allows all that this one allows, and more.</summary>
    public Operation AsUnknown() => new(client, kind, parts, call, long.MaxValue, Outcome.Unknown) { Expiry = Expiry, Created = Created };
}

/// <summary>When the service may delete an expired section, and when it must have done so; nanoseconds of the history's clock.</summary>
public readonly record struct Expiry(long Earliest, long Latest);

public enum OperationKind
{
    Create,
    Delete,
    Overwrite,
    Write,
    Read,

    /// <summary>The name of a checkpoint is a section here, and the id of what it stands for its bytes; none when the client was not told.</summary>
    Open,

    /// <summary>Finds what the name stands for, or makes something new.</summary>
    OpenOrCreate,
    Unlink,

    /// <summary>The service deletes a section whose time is over.</summary>
    Expire,
}

public enum Outcome
{
    /// <summary>Done. A read's parts hold what it brought.</summary>
    Ok,

    /// <summary>EXIST: the section was there, and stays as it was.</summary>
    Exists,

    /// <summary>NOT_EXIST: one of the sections was not there, and nothing was done.</summary>
    Missing,

    /// <summary>TRY_AGAIN and all other codes: nothing was done, and nothing is said about the sections.</summary>
    Refused,

    /// <summary>TIMEOUT: done once, at any time after the call began, or never.</summary>
    Unknown,
}
