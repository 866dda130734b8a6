using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>Step 1 of ais-ckpt 1.3: what can be checked without the handle. Null means that nothing is wrong.</summary>
public static class ArgumentChecks
{
    private const OpenFlags KnownFlags = OpenFlags.Read | OpenFlags.Write | OpenFlags.Create;
    private const OpenFlags AcceptedFlags = KnownFlags | OwnOpenFlags.All;

    /// <param name="budget">Nanoseconds; negative is INVALID_PARAM whatever the command.</param>
    public static Refusal? Check(Command command, long budget, ProfileRules rules)
    {
        if (budget < 0)
            return Refusal.Invalid($"timeout {budget} ns is negative");
        return command switch
        {
            Open open => CheckOpen(open, rules),
            Attach attach => CheckFlags(attach.Flags),
            SetRetention { Duration: < 0 } set => Refusal.Invalid($"retention duration {set.Duration} ns is negative"),
            Commit { Term.Leadership.Length: 0 or > ActiveNames.NameMaxBytes } =>
                Refusal.Invalid($"the name of a leadership has 1 to {ActiveNames.NameMaxBytes} bytes"),
            Change change => CheckChange(change.Op, rules),
            Read { Elements.Count: 0 } when rules.EmptyVectorBeforeHandle => Refusal.Invalid("a vector of 0 elements"),
            Read read when rules.RefusesZeroBuffer => CheckZeroBuffers(read),
            Synchronize when budget == 0 && rules is { ZeroSynchronizeTimesOut: true, ZeroSynchronizeBeforeHandle: true } => ZeroSynchronize,
            IterationInitialize initialize => CheckIteration(initialize, rules),
            ReportMissedChanges { Cause: not (MissedChangesCause.CheckpointLost or MissedChangesCause.Overflow) } report =>
                Refusal.Invalid($"cause {(byte)report.Cause} is neither 1 nor 2"),
            IterationNext { CountMax: < 1 } next => Refusal.Invalid($"count {next.CountMax} is below 1"),
            _ => null,
        };
    }

    public static readonly Refusal ZeroSynchronize = new(AisStatus.Timeout, "timeout 0");

    /// <summary>The name as the profile reads it; null when nothing is left of it.</summary>
    public static CheckpointName? NameOf(CheckpointName name, ProfileRules rules)
    {
        var end = rules.NameEndsAtNul ? name.Bytes.Span.IndexOf((byte)0) : -1;
        return end switch
        {
            < 0 => name,
            0 => null,
            _ => new CheckpointName(name.Bytes.Span[..end]),
        };
    }

    private static Refusal? CheckOpen(Open open, ProfileRules rules)
    {
        if (NameOf(open.Name, rules) is not { } name)
            return Refusal.Invalid("the name is empty up to its first NUL");
        if (name.Bytes.Length > rules.NameMaxBytes)
            return Refusal.Invalid($"a name of {name.Bytes.Length} bytes, at most {rules.NameMaxBytes}");
        if (CheckFlags(open.Flags) is { } flags)
            return flags;
        if (open.Flags.HasFlag(OpenFlags.Create) != open.Attributes is not null)
            return Refusal.Invalid(open.Attributes is null ? "CREATE without creation attributes" : "creation attributes without CREATE");
        return open.Attributes?.Fault() is { } fault ? Refusal.Invalid(fault) : null;
    }

    private static Refusal? CheckFlags(OpenFlags flags) => (flags & KnownFlags) == 0 || (flags & ~AcceptedFlags) != 0
        ? new Refusal(AisStatus.BadFlags, $"open flags {(uint)flags} are no combination of 1, 2 and 4")
        : null;

    private static Refusal? CheckChange(ContentOp op, ProfileRules rules) => op switch
    {
        ContentOp.CreateSection { ExpirationTime: < 0 } create when !rules.PastExpirationIsForEver =>
            Refusal.Invalid($"expiration time {create.ExpirationTime} ns is negative"),
        ContentOp.Transaction transaction => CheckTransaction(transaction, rules),
        ContentOp.DeleteSection { Id.IsDefault: true } when rules.DefaultIdBeforeHandle =>
            Refusal.Invalid("the default section cannot be deleted"),
        ContentOp.SetExpiration { Id.IsDefault: true } when rules.DefaultIdBeforeHandle =>
            Refusal.Invalid("the default section's expiration time cannot be changed"),
        ContentOp.SetExpiration { ExpirationTime: < 0 } set => Refusal.Invalid($"expiration time {set.ExpirationTime} ns is negative"),
        ContentOp.Write { Elements.Count: 0 } when rules.EmptyVectorBeforeHandle => Refusal.Invalid("a vector of 0 elements"),
        ContentOp.DeleteEphemeral { Ids.Count: 0 or > SessionOptions.DeletedAtOnceMax } delete =>
            Refusal.Invalid($"{delete.Ids.Count} sections to give up, must be 1 to {SessionOptions.DeletedAtOnceMax}"),
        ContentOp.Set { ExpirationTime: < ContentOp.Set.Kept } set => Refusal.Invalid($"expiration time {set.ExpirationTime} ns is negative"),
        ContentOp.IfUnchanged { Change: ContentOp.Set or ContentOp.DeleteSection or ContentOp.SetExpiration } conditional => CheckChange(conditional.Change, rules),
        ContentOp.IfUnchanged conditional => Refusal.Invalid($"a {conditional.Change.GetType().Name} takes no condition"),
        ContentOp.Patch => Refusal.Invalid("a patch must be part of a transaction"),
        ContentOp.ExpireSections or ContentOp.Corrupt => Refusal.Invalid($"{op.GetType().Name} is not a client's to ask for"),
        _ => null,
    };

    private static Refusal? CheckTransaction(ContentOp.Transaction transaction, ProfileRules rules)
    {
        if (transaction.Messages.Count > ContentOp.Transaction.CountMax)
            return Refusal.Invalid($"a transaction of {transaction.Messages.Count} messages, at most {ContentOp.Transaction.CountMax}");
        if (transaction.Changes.Count > ContentOp.Transaction.LargeCountMax)
            return Refusal.Invalid($"a transaction of {transaction.Changes.Count} changes, at most {ContentOp.Transaction.LargeCountMax}");
        if (transaction.Conditions.Count > ContentOp.Transaction.ConditionsMax)
            return Refusal.Invalid($"a transaction of {transaction.Conditions.Count} conditions, at most {ContentOp.Transaction.ConditionsMax}");
        if (transaction.Bookkeeping.Count > transaction.Changes.Count)
            return Refusal.Invalid($"a transaction of {transaction.Changes.Count} changes names more of them as bookkeeping");
        for (var index = 0; index < transaction.Changes.Count; index++)
        {
            var change = transaction.Changes[index];
            if (change is ContentOp.CreateSection { Owner: not null, Id.IsDefault: false } ephemeral)
                change = new ContentOp.Set(ephemeral.Id, ephemeral.Data, ephemeral.ExpirationTime);
            var refusal = change switch
            {
                ContentOp.CreateSection { Owner: null } create => CheckTag(create.Tag),
                ContentOp.Set set => CheckTag(set.Tag),
                ContentOp.DeleteSection or ContentOp.SetExpiration or ContentOp.Patch { Elements.Count: <= ContentOpCodec.ElementsMax } => null,
                _ => Refusal.Invalid($"a transaction cannot contain this {change.GetType().Name}"),
            };
            if ((refusal ?? (change is ContentOp.Patch ? null : CheckChange(change, rules))) is { } first)
                return first with { ErroneousIndex = index };
        }

        return null;
    }

    private static Refusal? CheckTag(SectionTag tag) =>
        tag.Fencing is < SectionTag.New or > SectionTag.FencingMax || tag is { IsNone: true, Type: > 0 }
            ? Refusal.Invalid($"fencing number {tag.Fencing}, must be 1 to {SectionTag.FencingMax}")
            : null;

    private static Refusal? CheckZeroBuffers(Read read)
    {
        for (var index = 0; index < read.Elements.Count; index++)
            if (read.Elements[index].Size == 0)
                return Refusal.Invalid("a buffer of 0 bytes", index);
        return null;
    }

    private static Refusal? CheckIteration(IterationInitialize initialize, ProfileRules rules)
    {
        if (initialize.Chosen is < SectionsChosen.Forever or > SectionsChosen.Any)
            return Refusal.Invalid($"sections chosen {(byte)initialize.Chosen} is none of 1 to 5");
        var isUsed = initialize.Chosen is SectionsChosen.LessOrEqual or SectionsChosen.GreaterOrEqual;
        return initialize.Time < 0 && (isUsed || rules.IterationTimeAlways)
            ? Refusal.Invalid($"expiration time {initialize.Time} ns is negative")
            : null;
    }
}
