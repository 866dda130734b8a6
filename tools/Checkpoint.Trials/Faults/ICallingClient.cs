namespace Checkpoint.Trials.Faults;

/// <summary>A client of either kind, which makes one call at a time.</summary>
public interface ICallingClient : IAsyncDisposable
{
    string Name { get; }

    /// <summary>It makes no other calls than reads of one section.</summary>
    bool OnlyReads => false;

    /// <exception cref="TrialException">The client itself has ended, or does not answer.</exception>
    Task<CallAnswer> CallAsync(PlannedCall call);
}

/// <param name="Called">When the call began: nanoseconds of the monotonic clock, one for all clients of this machine.</param>
/// <param name="Read">What a read brought, a buffer for each part.</param>
public sealed record CallAnswer(AisStatus Status, long Called, long Returned, IReadOnlyList<byte[]> Read);
