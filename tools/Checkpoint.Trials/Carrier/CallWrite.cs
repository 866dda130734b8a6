namespace Checkpoint.Trials.Carrier;

/// <summary>One write of an active, after all its retries.</summary>
/// <param name="Number">It counts from 1, and is also the version of the content that was written.</param>
/// <param name="HasTimedOut">An earlier attempt ended in TIMEOUT, and may have been applied.</param>
/// <param name="Begun">The time of the first attempt, as a <see cref="Stopwatch"/> timestamp.</param>
public sealed record CallWrite(long Number, long Call, CallStep Step, AisStatus Status, bool HasTimedOut = false, long Begun = 0)
{
    /// <summary>The version of a section that does not exist.</summary>
    public const long Absent = 0;

    /// <summary>The version of content that no write has produced.</summary>
    public const long Damaged = -1;

    /// <summary>The version of a section without data.</summary>
    public const long Empty = -2;

    /// <summary>The version that the section has once this write is applied.</summary>
    public long Version => Step switch
    {
        CallStep.End => Absent,
        CallStep.Reserve => Empty,
        _ => Number,
    };

    public override string ToString() => $"write {Number} ({Step} of call {Call}): {Status}";
}
