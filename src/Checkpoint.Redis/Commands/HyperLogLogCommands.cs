namespace Checkpoint.Redis;

internal static class HyperLogLogCommands
{
    public static KeyCommand[] All =>
    [
        new("pfadd", -2, Effect.Writes, Add),
        new("pfcount", -2, Effect.Reads, call => UnionOf(call, call.Arguments[1..]).Estimate()),
        new("pfmerge", -2, Effect.Writes, Merge),
    ];

    private static HyperLogLog UnionOf(Call call, byte[][] names)
    {
        var union = new HyperLogLog();
        foreach (var key in names.Select(call.Keys.ReadText).Where(key => key.Exists))
        {
            if (!RedisKeys.IsHyperLogLog(key.Span) || !HyperLogLogCodec.HasValidLength(key.Span))
                throw new ReplyException("WRONGTYPE Key is not a valid HyperLogLog string value.");
            HyperLogLogCodec.MergeInto(union, key.Span);
        }

        return union;
    }

    private static Reply Add(Call call)
    {
        var counter = UnionOf(call, [call[1]]);
        var hasChanged = !call.Keys.ReadText(call[1]).Exists;
        foreach (var element in call.Arguments.Skip(2))
            hasChanged |= counter.Add(element);
        if (hasChanged)
            Store(call, counter);
        return hasChanged ? 1 : 0;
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
    }
}
