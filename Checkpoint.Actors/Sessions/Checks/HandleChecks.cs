using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// Steps 5 to 7 of ais-ckpt 1.3, in their order: open mode, arguments that need the checkpoint's attributes, kind of
/// checkpoint. Null means that the service may be asked.
/// </summary>
public static class HandleChecks
{
    public static Refusal? Check(Command command, long budget, OpenFlags rights, CreationAttributes attributes, ProfileRules rules)
    {
        if (rules.WriteSizesBeforeAccess && command is Change { Op: ContentOp.Write early } && CheckWrite(early, attributes, rules) is { } tooLarge)
            return tooLarge;
        return CheckAccess(command, rights, rules)
            ?? CheckArguments(command, attributes, rules)
            ?? CheckKind(command, budget, attributes, rules);
    }

    private static Refusal? CheckAccess(Command command, OpenFlags rights, ProfileRules rules)
    {
        var needed = command switch
        {
            Change { Op: ContentOp.Transaction { IsEmpty: true, AsksPriority: false } } when rights.HasFlag(OpenFlags.Read) => OpenFlags.Read,
            Change or SetActiveReplica or Synchronize or RaiseLimits => OpenFlags.Write,
            Read or Scan or ScanLocal or CatchUp or Track or FindOwner => OpenFlags.Read,
            GetStatus or IterationInitialize when rules.ModeChecksB2 => OpenFlags.Read,
            SetRetention when rules.ModeChecksB2 => OpenFlags.Write,
            _ => OpenFlags.None,
        };
        return (rights & needed) == needed ? null : new Refusal(AisStatus.Access, $"the handle was not opened for {needed}");
    }

    private static Refusal? CheckArguments(Command command, CreationAttributes attributes, ProfileRules rules) => command switch
    {
        Change { Op: ContentOp.IfUnchanged conditional } change => CheckArguments(change with { Op = conditional.Change }, attributes, rules),
        Change { Op: ContentOp.Set { Id.IsDefault: true } } when !attributes.HasDefaultSection =>
            Refusal.Invalid("the section has no id; only a checkpoint with max-sections 1 has a section without one"),
        Change { Op: ContentOp.Set { Id.IsDefault: false } set } when attributes.MaxSections == 1 => OnlyDefault(set.Id),
        Change { Op: ContentOp.Transaction transaction } change => transaction.Changes
            .Select((op, index) => CheckArguments(change with { Op = op }, attributes, rules) is { } bad ? bad with { ErroneousIndex = index } : null)
            .FirstOrDefault(refusal => refusal is not null),
        Change { Op: ContentOp.Write write } => CheckWrite(write, attributes, rules),
        Change { Op: ContentOp.Set set } => TooLarge(set.Data.Length, attributes) ?? IdTooLong(set.Id, attributes),
        Change { Op: ContentOp.Overwrite overwrite } => TooLarge(overwrite.Data.Length, attributes),
        Change { Op: ContentOp.CreateSection create } => CheckCreate(create, attributes, rules),
        Change { Op: ContentOp.DeleteSection delete } => OtherId(delete.Id, attributes, rules),
        Change { Op: ContentOp.SetExpiration set } => OtherId(set.Id, attributes, rules),
        Read read => CheckRead(read, attributes, rules),
        _ => null,
    };

    private static Refusal? CheckKind(Command command, long budget, CreationAttributes attributes, ProfileRules rules)
    {
        var flags = attributes.Flags;
        return command switch
        {
            SetActiveReplica when flags.IsSynchronous() || !flags.IsCollocated() =>
                new Refusal(AisStatus.BadOperation, $"creation flags {(uint)flags}: only a collocated asynchronous checkpoint has an active replica to set"),
            Synchronize when flags.IsSynchronous() =>
                new Refusal(AisStatus.BadOperation, "the checkpoint is synchronous"),
            Synchronize when budget == 0 && rules.ZeroSynchronizeTimesOut => ArgumentChecks.ZeroSynchronize,
            _ => null,
        };
    }

    private static Refusal? CheckCreate(ContentOp.CreateSection create, CreationAttributes attributes, ProfileRules rules)
    {
        return create.Id.Length > rules.SectionIdMaxBytes
            ? Refusal.Invalid($"a section id of {create.Id.Length} bytes is above {rules.SectionIdMaxBytes}")
            : IdTooLong(create.Id, attributes) ?? TooLarge(create.Data.Length, attributes);
    }

    private static Refusal? OtherId(SectionId id, CreationAttributes attributes, ProfileRules rules) =>
        rules.RefusesOtherIdBesideDefault && attributes.MaxSections == 1 && !id.IsDefault
            ? OnlyDefault(id)
            : null;

    private static Refusal OnlyDefault(SectionId id) =>
        new(AisStatus.InvalidParam, $"section {id}: max-sections is 1, there is only the default section")
        {
            Cause = RefusalCause.NamesSection,
        };

    private static Refusal? CheckWrite(ContentOp.Write write, CreationAttributes attributes, ProfileRules rules)
    {
        if (write.Elements.Count == 0)
            return Refusal.Invalid("a vector of 0 elements");
        for (var index = 0; index < write.Elements.Count; index++)
            if (CheckElement(write.Elements[index], attributes, rules) is { } refusal)
                return refusal with { ErroneousIndex = index };
        return null;
    }

    private static Refusal? CheckElement(WriteElement element, CreationAttributes attributes, ProfileRules rules)
    {
        if (TooLarge(element.Data.Length, attributes) is { } tooLarge)
            return tooLarge;
        if (element.Data.IsEmpty)
            return rules.RefusesEmptyElement ? Refusal.Invalid("an element without data") : null;
        return element.Range.IsWithin(attributes.MaxSectionSize)
            ? null
            : AboveSectionSize(rules.WritePastMax, $"{element.Range} is", attributes);
    }

    private static Refusal? CheckRead(Read read, CreationAttributes attributes, ProfileRules rules)
    {
        if (read.Elements.Count == 0)
            return Refusal.Invalid("a vector of 0 elements");
        for (var index = 0; index < read.Elements.Count; index++)
        {
            var element = read.Elements[index];
            if (element.IsWhole)
                continue;
            if (element.Range.Length > attributes.MaxSectionSize)
                return Refusal.Invalid($"{element.Range.Length} bytes wanted, above max-section-size {attributes.MaxSectionSize}", index);
            if (rules.RefusesReadPastMax && !element.Range.IsWithin(attributes.MaxSectionSize))
                return Refusal.Invalid($"{element.Range} is above max-section-size {attributes.MaxSectionSize}", index);
        }

        return null;
    }

    private static Refusal? TooLarge(int length, CreationAttributes attributes) => (ulong)length > attributes.MaxSectionSize
        ? AboveSectionSize(AisStatus.InvalidParam, $"{length} bytes are", attributes)
        : null;

    private static Refusal AboveSectionSize(AisStatus status, string subject, CreationAttributes attributes)
    {
        var reason = $"{subject} above max-section-size {attributes.MaxSectionSize}";
        if (attributes.MaxSectionSize >= ContentLimits.SectionSizeMaxBytes)
            return new(status, reason); // No raise would help.
        return new(status, $"{reason}: {LimitSet.HowToRaise("--max-section-size SIZE")}")
        {
            Needed = new(MaxSectionSize: attributes.MaxSectionSize + 1),
        };
    }

    private static Refusal? IdTooLong(SectionId id, CreationAttributes attributes)
    {
        if ((ulong)id.Length <= attributes.MaxSectionIdSize)
            return null;
        var reason = $"a section id of {id.Length} bytes is above max-section-id-size {attributes.MaxSectionIdSize}";
        return new(AisStatus.InvalidParam, $"{reason}: {LimitSet.HowToRaise("--max-section-id-size SIZE")}")
        {
            Needed = new(MaxSectionIdSize: (ulong)id.Length),
        };
    }
}
