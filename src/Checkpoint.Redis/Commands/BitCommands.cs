using System.Runtime.InteropServices;

namespace Checkpoint.Redis;

/// <summary>The commands that see a string as bits. Bit 0 is the highest one of the first byte.</summary>
/// <remarks>A run reads a value only once, but can go through it many times, so each pass is charged.</remarks>
internal static class BitCommands
{
    public static KeyCommand[] All =>
    [
        new("bitcount", -2, Effect.Reads, Count),
        new("bitpos", -3, Effect.Reads, Position),
        new("bitop", -4, Effect.Writes, Combine),
        .. BitFieldCommands.All,
    ];

    /// <summary>As in Redis, the range is not checked if the key is absent.</summary>
    private static Reply Count(Call call)
    {
        var key = call.Keys.ReadText(call[1]);
        if (!key.Exists)
            return 0;
        if (call.Count is 3 or > 5)
            throw ReplyException.Syntax;
        var start = call.Count > 2 ? call[2].Integer() : 0;
        var end = call.Count > 2 ? call[3].Integer() : -1;
        if (start < 0 && start > end)
            return 0;
        var range = BitRange.Of(key.Span, start, end, UnitBitsAt(call, 4));
        call.Keys.Charge(range.LengthBytes);
        return range.CountOnes();
    }

    /// <inheritdoc cref="Count"/>
    private static Reply Position(Call call)
    {
        var bit = call[2].Integer();
        if (bit is not (0 or 1))
            throw new ReplyException("ERR The bit argument must be 1 or 0.");
        var key = call.Keys.ReadText(call[1]);
        if (!key.Exists)
            return bit == 0 ? 0 : -1;
        if (call.Count > 6)
            throw ReplyException.Syntax;
        var start = call.Count > 3 ? call[3].Integer() : 0;
        var unitBits = UnitBitsAt(call, 5);
        var hasEnd = call.Count > 4;
        var range = BitRange.Of(key.Span, start, hasEnd ? call[4].Integer() : -1, unitBits);
        call.Keys.Charge(range.LengthBytes);
        if (range.Find(isOne: bit == 1) is { } position)
            return position;

        // A range without an end includes the zeros that are taken to follow the string.
        return bit == 0 && !hasEnd && range.LengthBytes > 0 ? key.Size * 8 : -1;
    }

    private static int UnitBitsAt(Call call, int index) => (index < call.Count ? call[index].Keyword() : "byte") switch
    {
        "byte" => 8,
        "bit" => 1,
        _ => throw ReplyException.Syntax,
    };

    private static Reply Combine(Call call)
    {
        var operation = OperationOf(call);
        var sources = call.Arguments.Skip(3).Select(name => call.Keys.ReadText(name).Data).ToList();
        call.Keys.Charge(sources.Sum(source => (long)source.Length));
        var result = Combined(operation, sources);
        if (result.Length == 0)
        {
            call.Keys.Delete(call[2]);
            return 0;
        }

        var destination = call.Keys.Replace(call[2]);
        destination.Set(result);
        destination.SetExpiration(AisTime.End);
        call.Keys.Announce(call[2], "set");
        return result.Length;
    }

    private static Operation OperationOf(Call call) => call[1].Keyword() switch
    {
        "and" => Operation.And,
        "or" => Operation.Or,
        "xor" => Operation.Xor,
        "not" when call.Count == 4 => Operation.Not,
        "not" => throw new ReplyException("ERR BITOP NOT must be called with a single source key."),
        _ => throw ReplyException.Syntax,
    };

    /// <summary>A short source counts as filled with zeros, but costs only its own length.</summary>
    private static byte[] Combined(Operation operation, List<ReadOnlyMemory<byte>> sources)
    {
        var result = new byte[sources.Max(source => source.Length)];
        if (operation == Operation.And)
            result.AsSpan(0, sources.Min(source => source.Length)).Fill(byte.MaxValue);
        foreach (var source in sources)
            Merge(operation, source.Span, result);
        return result;
    }

    private static void Merge(Operation operation, ReadOnlySpan<byte> source, Span<byte> result)
    {
        var sourceWords = MemoryMarshal.Cast<byte, ulong>(source);
        var resultWords = MemoryMarshal.Cast<byte, ulong>(result);
        for (var index = 0; index < sourceWords.Length; index++)
            resultWords[index] = Apply(operation, resultWords[index], sourceWords[index]);
        for (var index = sourceWords.Length * sizeof(ulong); index < source.Length; index++)
            result[index] = (byte)Apply(operation, result[index], source[index]);
    }

    private static ulong Apply(Operation operation, ulong result, ulong source) => operation switch
    {
        Operation.And => result & source,
        Operation.Or => result | source,
        Operation.Xor => result ^ source,
        _ => ~source,
    };

    private enum Operation
    {
        And,
        Or,
        Xor,
        Not,
    }
}
