namespace Checkpoint.Redis;

/// <summary>The commands on a <see cref="BitField"/>. That of GETBIT and SETBIT is one bit wide.</summary>
internal static class BitFieldCommands
{
    private enum Verb
    {
        Get,
        Set,
        Add,
    }

    private enum Overflow
    {
        Wrap,
        Saturate,
        Fail,
    }

    public static KeyCommand[] All =>
    [
        new("getbit", 3, Effect.Reads, call => Run(call, [new(Verb.Get, BitField.ParseBit(call[2]))])[0]),
        new("setbit", 4, Effect.Writes, SetBit),
        new("bitfield", -2, Effect.Writes, call => new Reply.List(Run(call, StepsOf(call)))),
        new("bitfield_ro", -2, Effect.Reads, GetFields),
    ];

    private static Reply SetBit(Call call)
    {
        var field = BitField.ParseBit(call[2]);
        var bit = call[3].TryInteger();
        if (bit is not (0 or 1))
            throw new ReplyException("ERR bit is not an integer or out of range");
        return Run(call, [new(Verb.Set, field, bit.Value)])[0];
    }

    private static Reply.List GetFields(Call call)
    {
        call.Keys.Charge(RequestParser.BytesOf(call.Arguments)); // Only the arguments of a write have been charged already.
        var steps = StepsOf(call);
        if (steps.Exists(step => step.Writes))
            throw new ReplyException("ERR BITFIELD_RO only supports the GET subcommand");
        return new(Run(call, steps));
    }

    private static List<Reply> Run(Call call, List<Step> steps)
    {
        var key = call.Keys.ReadText(call[1]);
        if (!steps.Exists(step => step.Writes))
            return steps.ConvertAll<Reply>(step => step.Field.Read(key.Span));

        // As in Redis, the string also grows for a step that then fails.
        var length = Math.Max(key.Size, steps.Where(step => step.Writes).Max(step => step.Field.EndBytes));
        if (length > RedisKeys.ValueMaxBytes)
            throw ReplyException.TooLarge($"bit offset is out of range, because a key may take {RedisKeys.ValueMaxBytes >> 20} MiB");
        var grows = length > key.Size;
        var hasChanged = false;
        var value = key.Edit((int)length, call.Keys.Charge);
        List<Reply> replies = [];
        foreach (var step in steps)
        {
            var old = step.Field.Read(value);
            replies.Add(step.Apply(value));

            // Setting a bit again is common, and must neither replicate the string nor abort a transaction that watches it.
            if (step.Field.Read(value) != old)
                key.OnEdited();
            hasChanged |= step.Field.Read(value) != old || (grows && step.Writes && replies[^1] is not Reply.Null);
        }

        if (hasChanged)
            call.Announce("setbit");
        return replies;
    }

    private static List<Step> StepsOf(Call call)
    {
        List<Step> steps = [];
        var overflow = Overflow.Wrap;
        ReadOnlySpan<byte[]> rest = call.Arguments.AsSpan(2);
        while (!rest.IsEmpty)
        {
            if (rest.Length > 1 && rest[0].Keyword() == "overflow")
            {
                overflow = OverflowOf(rest[1]);
                rest = rest[2..];
                continue;
            }

            var step = FirstStepOf(rest, overflow);
            steps.Add(step);
            rest = rest[(step.Writes ? 4 : 3)..];
        }

        return steps;
    }

    private static Step FirstStepOf(ReadOnlySpan<byte[]> words, Overflow overflow) => (words[0].Keyword(), words.Length) switch
    {
        ("get", >= 3) => new(Verb.Get, BitField.Parse(words[1], words[2])),
        ("set", >= 4) => new(Verb.Set, BitField.Parse(words[1], words[2]), words[3].Integer(), overflow),
        ("incrby", >= 4) => new(Verb.Add, BitField.Parse(words[1], words[2]), words[3].Integer(), overflow),
        _ => throw ReplyException.Syntax,
    };

    private static Overflow OverflowOf(byte[] word) => word.Keyword() switch
    {
        "wrap" => Overflow.Wrap,
        "sat" => Overflow.Saturate,
        "fail" => Overflow.Fail,
        _ => throw new ReplyException("ERR Invalid OVERFLOW type specified"),
    };

    private readonly record struct Step(Verb Verb, BitField Field, long Operand = 0, Overflow Overflow = Overflow.Wrap)
    {
        public bool Writes => Verb != Verb.Get;

        public Reply Apply(Span<byte> value)
        {
            var old = Field.Read(value);
            if (!Writes)
                return old;
            if (Fit(Wanted(old)) is not { } number)
                return Reply.Nil;
            Field.Write(value, number);
            return Verb == Verb.Set ? old : number;
        }

        private Int128 Wanted(long old)
        {
            if (Verb == Verb.Add)
                return (Int128)old + Operand;

            // To Redis, a negative number is too large for an unsigned field, and not too small.
            return Field.IsSigned ? Operand : (Int128)unchecked((ulong)Operand);
        }

        private long? Fit(Int128 wanted)
        {
            if (Overflow == Overflow.Wrap)
                return Field.Wrap(long.CreateTruncating(wanted));
            var nearest = (long)Int128.Clamp(wanted, Field.Lowest, Field.Highest);
            return Overflow == Overflow.Saturate || nearest == wanted ? nearest : null;
        }
    }
}
