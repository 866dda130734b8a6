namespace Checkpoint.Redis;

internal static class HyperLogLogCommands
{
    public static KeyCommand[] All =>
    [
        new("pfadd", -2, Effect.Writes, Add),
        new("pfcount", -2, Effect.Reads, call => UnionOf(call, call.Arguments[1..]).Estimate()),
        new("pfmerge", -2, Effect.Writes, Merge),
    ];

    private static Key CounterOf(Call call, byte[] name)
    {
        var key = call.Keys.ReadText(name);
        if (key.Exists && !(RedisKeys.IsHyperLogLog(key.Span) && HyperLogLogCodec.HasValidLength(key.Span)))
            throw new ReplyException("WRONGTYPE Key is not a valid HyperLogLog string value.");
        return key;
    }

    private static HyperLogLog UnionOf(Call call, byte[][] names)
    {
        var union = new HyperLogLog();
        foreach (var key in names.Select(name => CounterOf(call, name)).Where(key => key.Exists))
            HyperLogLogCodec.MergeInto(union, key.Span);
        return union;
    }

    private static Reply Add(Call call)
    {
        var key = CounterOf(call, call[1]);
        if (key.Exists && HyperLogLogCodec.IsDense(key.Span))
            return AddInPlace(call, key);
        var counter = UnionOf(call, [call[1]]);
        var hasChanged = !key.Exists;
        foreach (var element in call.Arguments.Skip(2))
            hasChanged |= counter.Add(element);
        if (hasChanged)
            Store(call, counter);
        return hasChanged ? 1 : 0;
    }

    /// <summary>Decoding all registers of a dense counter would take many times as long as the rest of the command.</summary>
    private static Reply AddInPlace(Call call, Key key)
    {
        var hasChanged = false;
        foreach (var element in call.Arguments.AsSpan(2))
        {
            var (index, rank) = HyperLogLog.RegisterOf(element);
            if (rank <= HyperLogLogCodec.DenseRegister(key.Span, index))
                continue;
            HyperLogLogCodec.SetDenseRegister(key.Edit(key.Span.Length, call.Keys.Charge), index, rank);
            key.OnEdited();
            hasChanged = true;
        }

        return call.AnnounceIfAny("pfadd", hasChanged ? 1 : 0);
    }

    private static Reply Merge(Call call)
    {
        Store(call, UnionOf(call, call.Arguments[1..]));
        return Reply.Ok;
    }

    private static void Store(Call call, HyperLogLog counter)
    {
        var key = call.Keys.ReadText(call[1]);
        var bytes = HyperLogLogCodec.Encode(counter);
        call.Keys.Charge(Math.Max(0, bytes.Length - key.Size));
        key.Set(bytes);
        call.Announce("pfadd");
    }
}
