using static Checkpoint.Protocol.HostMessage;

namespace Checkpoint.Protocol;

/// <content>Requests between a session's host and the orderer's.</content>
public static partial class HostMessageCodec
{
    /// <summary>Shares its byte with <see cref="PastExpiration"/>.</summary>
    private const byte NeedsNoActiveBit = 4;
    private const byte WindowBit = 8;
    private const byte TermBit = 16;
    private const byte WantsSequenceBit = 32;
    private const byte FollowsNameBit = 64;

    private const byte WasMovedBit = 1;
    private const byte SequenceBit = 2;
    private const byte CauseBit = 4;

    private static bool WriteRequest(WireWriter to, HostMessage message)
    {
        switch (message)
        {
            case Change change:
                to.Incarnation(change.Incarnation);
                to.I64(change.Tenure);
                to.U64(change.Id);
                to.Session(change.Session);
                to.U64(change.Number);
                to.U64(change.Handle);
                to.I64(change.Deadline);
                to.U8(RulesOf(change));
                if (change.Window is { } window)
                {
                    to.U64(window.Previous);
                    to.U64(window.Oldest);
                }

                change.Term?.Write(to);
                ContentOpCodec.Write(to, change.Op);
                return true;
            case ChangeAnswer answer:
                to.U64(answer.Id);
                WriteFlags(to, answer.WasMoved, answer.StatesCause ? answer.Result.Cause : null, hasSequence: answer.Sequence != 0);
                if (answer.Sequence != 0)
                    to.I64(answer.Sequence);
                to.Result(answer.Result);
                return true;
            case Inquire inquire:
                to.List(inquire.Changes, static (to, key) => Write(to, key));
                return true;
            case Fates fates:
                to.List(fates.Changes, static (to, fate) =>
                {
                    to.U64(fate.Id);
                    to.U8((byte)fate.Fate);
                });
                return true;
            case Query query:
                to.Incarnation(query.Incarnation);
                to.U64(query.Id);
                to.I64(query.Remaining);
                QueryCodec.Write(to, query.Body);
                return true;
            case QueryAnswer answer:
                to.U64(answer.Id);
                WriteFlags(to, answer.WasMoved, answer is { StatesCause: true, Result: QueryResult.Refused no } ? no.Cause : null);
                QueryCodec.Write(to, answer.Result);
                return true;
            case Control control:
                to.Incarnation(control.Incarnation);
                to.U64(control.Id);
                to.I64(control.Remaining);
                ControlCodec.Write(to, control.Body);
                return true;
            case ControlAnswer answer:
                to.U64(answer.Id);
                WriteFlags(to, answer.WasMoved, answer.StatesCause ? answer.Cause : null);
                to.I32((int)answer.Status);
                to.OptionalText(answer.Reason);
                return true;
            case Letter letter:
                to.Text(letter.Manifest);
                to.Bytes(letter.Body.Span);
                return true;
            default:
                return false;
        }
    }

    private static HostMessage? ReadRequest(Kind kind, long view, ref WireReader from) => kind switch
    {
        Kind.Change => ReadChange(view, ref from),
        Kind.ChangeAnswer => ReadChangeAnswer(view, ref from),
        Kind.Inquire => new Inquire(view, from.List(48, static (ref from) => ReadKey(ref from))),
        Kind.Fates => new Fates(view, from.List(9, static (ref from) => new ChangeFate(from.U64(), ReadFate(ref from)))),
        Kind.Query => new Query(view, from.Incarnation(), from.U64(), ReadRemaining(ref from), QueryCodec.ReadBody(ref from)),
        Kind.QueryAnswer => ReadQueryAnswer(view, ref from),
        Kind.Control => new Control(view, from.Incarnation(), from.U64(), ReadRemaining(ref from), ControlCodec.Read(ref from)),
        Kind.ControlAnswer => ReadControlAnswer(view, ref from),
        Kind.Letter => new Letter(view, from.Text(), from.Bytes()),
        _ => null,
    };

    private static byte RulesOf(Change change) => (byte)(
        (byte)change.Past
        | (change.NeedsNoActive ? NeedsNoActiveBit : 0)
        | (change.Window is null ? 0 : WindowBit)
        | (change.Term is null ? 0 : TermBit)
        | (change.FollowsName ? FollowsNameBit : 0)
        | (change.WantsSequence ? WantsSequenceBit : 0));

    /// <param name="cause">It follows the flags, unless it is null.</param>
    private static void WriteFlags(WireWriter to, bool wasMoved, RefusalCause? cause, bool hasSequence = false)
    {
        to.U8((byte)((wasMoved ? WasMovedBit : 0) | (hasSequence ? SequenceBit : 0) | (cause is null ? 0 : CauseBit)));
        if (cause is not null)
            to.U8((byte)cause);
    }

    private static (byte Flags, RefusalCause? Cause) ReadFlags(ref WireReader from, byte known = WasMovedBit | CauseBit)
    {
        var flags = from.U8();
        if ((flags & ~known) != 0)
            throw new WireFormatException($"{flags} has a bit that is no flag of an answer");
        return (flags, (flags & CauseBit) == 0 ? null : (RefusalCause)from.U8());
    }

    private static ChangeAnswer ReadChangeAnswer(long view, ref WireReader from)
    {
        var id = from.U64();
        var (flags, stated) = ReadFlags(ref from, known: WasMovedBit | SequenceBit | CauseBit);
        var sequence = (flags & SequenceBit) == 0 ? 0 : from.I64();
        if ((flags & SequenceBit) != 0 && sequence <= 0)
            throw new WireFormatException($"{sequence} is no sequence of an update");
        var result = from.Result();
        if ((stated ?? RefusalSentences.CauseOf(result.Status, result.Reason)) is not RefusalCause.None and var cause)
            result = result with { Cause = cause };
        return new(view, id, (flags & WasMovedBit) != 0, result) { Sequence = sequence, StatesCause = stated is not null };
    }

    private static QueryAnswer ReadQueryAnswer(long view, ref WireReader from)
    {
        var id = from.U64();
        var (flags, stated) = ReadFlags(ref from);
        var result = QueryCodec.ReadResult(ref from);
        if (result is QueryResult.Refused refused)
            result = refused with { Cause = stated ?? RefusalSentences.CauseOf(refused.Status, refused.Reason) };
        else if (stated is not null)
            throw new WireFormatException("an answer has a cause, and is no refusal");
        return new(view, id, (flags & WasMovedBit) != 0, result) { StatesCause = stated is not null };
    }

    private static ControlAnswer ReadControlAnswer(long view, ref WireReader from)
    {
        var id = from.U64();
        var (flags, stated) = ReadFlags(ref from);
        var (status, reason) = (from.Status(), from.OptionalText());
        return new(view, id, (flags & WasMovedBit) != 0, status, reason)
        {
            Cause = stated ?? RefusalSentences.CauseOf(status, reason),
            StatesCause = stated is not null,
        };
    }

    private static Change ReadChange(long view, ref WireReader from)
    {
        const byte Past = (byte)(PastExpiration.IsForEverAtCreate | PastExpiration.IsRefusedAtSet);
        var (incarnation, tenure, id, session) = (from.Incarnation(), from.I64(), from.U64(), from.Session());
        var (number, handle, deadline, rules) = (from.U64(), from.U64(), from.I64(), from.U8());
        if ((rules & ~(Past | NeedsNoActiveBit | WindowBit | TermBit | WantsSequenceBit | FollowsNameBit)) != 0)
            throw new WireFormatException($"{rules} has a bit that is no rule of a change");
        ChangeWindow? window = (rules & WindowBit) == 0 ? null : new(from.U64(), from.U64());
        var term = (rules & TermBit) == 0 ? null : Term.Read(ref from);
        return new Change(view, incarnation, tenure, id, session, number, handle, deadline, (PastExpiration)(rules & Past), ContentOpCodec.Read(ref from))
        {
            NeedsNoActive = (rules & NeedsNoActiveBit) != 0,
            Window = window,
            Term = term,
            FollowsName = (rules & FollowsNameBit) != 0,
            WantsSequence = (rules & WantsSequenceBit) != 0,
        };
    }

    private static long ReadRemaining(ref WireReader from) =>
        from.I64() is >= 0 and var remaining ? remaining : throw new WireFormatException("less than nothing remains until a deadline");

    private static void Write(WireWriter to, ChangeKey key)
    {
        to.U64(key.Id);
        to.Incarnation(key.Incarnation);
        to.Session(key.Session);
        to.U64(key.Number);
    }

    private static ChangeKey ReadKey(ref WireReader from) => new(from.U64(), from.Incarnation(), from.Session(), from.U64());

    private static Fate ReadFate(ref WireReader from)
    {
        var fate = from.U8();
        return fate is >= (byte)Fate.Unknown and <= (byte)Fate.Ordered
            ? (Fate)fate
            : throw new WireFormatException($"{fate} is not a valid outcome of a change");
    }
}
