using Checkpoint.Trials.Histories;

namespace Checkpoint.Trials.Faults;

/// <summary>A call that a client is to make.</summary>
/// <param name="Expires">Of a created section; null is never.</param>
public sealed record PlannedCall(OperationKind Kind, IReadOnlyList<Part> Parts, DateTimeOffset? Expires = null)
{
    /// <summary>Its section is a <see cref="LargeSection"/>, and its part has the first 8 bytes.</summary>
    public bool IsLarge { get; init; }

    /// <summary>It is about the name of a checkpoint, not about sections.</summary>
    public bool IsOfName => Kind is OperationKind.Open or OperationKind.OpenOrCreate or OperationKind.Unlink;

    /// <summary>What the code says of the sections. LIBRARY says nothing, not even whether the call was done.</summary>
    public static Outcome OutcomeOf(AisStatus status) => status switch
    {
        AisStatus.Ok => Outcome.Ok,
        AisStatus.Exist => Outcome.Exists,
        AisStatus.NotExist => Outcome.Missing,
        AisStatus.Timeout or AisStatus.Library => Outcome.Unknown,
        _ => Outcome.Refused,
    };

    public Operation Answered(string client, CallAnswer answer, Expiry? expiry)
    {
        var outcome = OutcomeOf(answer.Status);
        return new Operation(
            client,
            Kind,
            answer.Read.Count == 0 ? Parts : [.. Parts.Zip(answer.Read, (part, data) => part with { Data = data })],
            answer.Called,
            outcome == Outcome.Unknown ? long.MaxValue : answer.Returned,
            outcome) { Expiry = expiry };
    }
}
