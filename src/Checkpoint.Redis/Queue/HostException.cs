namespace Checkpoint.Redis;

/// <summary>A call that the host has refused, or whose outcome is unknown.</summary>
internal sealed class HostException(AisStatus status, Reply.Error error) : ReplyException(error)
{
    public AisStatus Status => status;

    public bool IsUnknown { get; private init; }

    public static HostException OutOfMemory(string? reason) =>
        Refused(AisStatus.NoResources, $"OOM command not allowed when used memory > 'maxmemory'. ({reason})");

    public static HostException Refused(AisStatus status, string error) => new(status, new(error, ErrorKind.Refusal));

    public static HostException Of(SessionProtocol.Answer answer, bool isChange)
    {
        var failure = WithReasonOf(answer, isChange);
        if (answer.Cause != RefusalCause.NamesSection)
            return failure;
        var logged = $"the checkpoint has refused one of its keys ({answer.Status}), and the client has got the reason";
        return new(failure.Status, failure.Reply with { LoggedText = logged }) { IsUnknown = failure.IsUnknown };
    }

    private static HostException WithReasonOf(SessionProtocol.Answer answer, bool isChange) => answer.Status switch
    {
        AisStatus.Timeout when isChange => new(answer.Status, new($"ERR outcome unknown: {answer.Reason}")) { IsUnknown = true },

        var status when status.IsTransient() => new(AisStatus.TryAgain, new($"TRYAGAIN {answer.Reason}", ErrorKind.TryAgain)),

        // A host answers UNAVAILABLE only to a call that it has not begun.
        AisStatus.Unavailable => new(answer.Status, new($"TRYAGAIN {answer.Reason}", ErrorKind.TryAgain)),
        AisStatus.NoMemory or AisStatus.NoResources or AisStatus.NoSpace => OfShortage(answer),
        // A checkpoint that a C or .NET program has created has its own limits on keys and values.
        AisStatus.InvalidParam when isChange => Refused(answer.Status, $"{LimitException.Prefix} {answer.Reason}"),
        // A promotion has moved the database. Redis answers so after it has been made a replica.
        AisStatus.Access when isChange => Refused(answer.Status, $"READONLY {answer.Reason}"),
        _ => Refused(answer.Status, $"ERR {answer.Reason}"),
    };

    private static HostException OfShortage(SessionProtocol.Answer answer) => answer.Cause switch
    {
        RefusalCause.MemoryFull => OutOfMemory(answer.Reason),
        RefusalCause.StoreFailing => Refused(AisStatus.NoResources, $"MISCONF {answer.Reason}"),
        _ => Refused(AisStatus.NoResources, $"{LimitException.Prefix} {answer.Reason}"),
    };
}
