using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>What a client asked for, as operators count it.</summary>
public enum CallKind
{
    /// <summary>Refused before it was taken in, for want of memory.</summary>
    Refused,
    Open,
    Attach,
    Close,
    Unlink,
    SetRetention,
    SetActive,
    Status,
    SectionCreate,
    SectionDelete,
    SetExpiration,
    Write,
    Overwrite,
    Set,
    Read,
    Synchronize,
    IterationInitialize,
    IterationNext,
    IterationFinalize,
    Track,
    FindOwner,
    Transaction,

    /// <summary>What the command line asks.</summary>
    Administration,
}

/// <summary>Which call an answer is for.</summary>
/// <param name="BeganAt">When the session took it, in monotonic nanoseconds.</param>
public readonly record struct CallOrigin(CallKind Kind, long BeganAt)
{
    public static CallOrigin Of(SessionProtocol.Command command, long now) => new(KindOf(command), now);

    private static CallKind KindOf(SessionProtocol.Command command) => command switch
    {
        SessionProtocol.Change change => KindOf(change.Op),
        SessionProtocol.Read or SessionProtocol.ReadStale => CallKind.Read,
        SessionProtocol.Open => CallKind.Open,
        SessionProtocol.Attach => CallKind.Attach,
        SessionProtocol.Close => CallKind.Close,
        SessionProtocol.Unlink => CallKind.Unlink,
        SessionProtocol.SetRetention => CallKind.SetRetention,
        SessionProtocol.SetActiveReplica => CallKind.SetActive,
        SessionProtocol.GetStatus => CallKind.Status,
        SessionProtocol.Synchronize => CallKind.Synchronize,
        SessionProtocol.IterationInitialize => CallKind.IterationInitialize,
        SessionProtocol.IterationNext or SessionProtocol.Scan => CallKind.IterationNext,
        SessionProtocol.IterationFinalize => CallKind.IterationFinalize,
        SessionProtocol.Track or SessionProtocol.ScanLocal or SessionProtocol.ReportMissedChanges => CallKind.Track,
        SessionProtocol.CatchUp => CallKind.Track,
        SessionProtocol.FindOwner => CallKind.FindOwner,
        SessionProtocol.RaiseLimits or SessionProtocol.AdministrationCommand => CallKind.Administration,
    };

    private static CallKind KindOf(ContentOp op) => op switch
    {
        ContentOp.Write => CallKind.Write,
        ContentOp.Set => CallKind.Set,
        ContentOp.Overwrite => CallKind.Overwrite,
        ContentOp.IfUnchanged conditional => KindOf(conditional.Change),
        ContentOp.CreateSection => CallKind.SectionCreate,
        ContentOp.Transaction => CallKind.Transaction,
        ContentOp.DeleteSection => CallKind.SectionDelete,
        ContentOp.SetExpiration => CallKind.SetExpiration,
        ContentOp.Patch or ContentOp.Corrupt or ContentOp.ExpireSections or ContentOp.DeleteEphemeral => CallKind.Administration,
    };
}
