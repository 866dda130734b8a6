namespace Checkpoint.Redis;

internal static class StringCommands
{
    public static Reply Get(Call call) => ValueOf(call.Keys.Read(call[1], KeyType.String));

    public static Reply GetMany(Call call) =>
        new Reply.List([.. call.Arguments.Skip(1).Select(name => ValueOf(call.Keys.Read(name, null)))]);

    public static Reply GetAndExpire(Call call)
    {
        var options = Options.Of(call, isSet: false);
        var key = call.Keys.Read(call[1], KeyType.String);
        var value = ValueOf(key);
        if (key.Exists && (options.Amount is not null || (options.Expiry == "persist" && key.ExpirationTime != AisTime.End)))
            key.Expire(options.TimeOf(call), call.Keys.Now);
        return value;
    }

    public static Reply GetAndDelete(Call call)
    {
        var key = call.Keys.Read(call[1], KeyType.String);
        var value = ValueOf(key);
        key.DeleteIfExists();
        return value;
    }

    public static Reply Set(Call call)
    {
        var options = Options.Of(call, isSet: true);
        var time = options.TimeOf(call);
        var old = options.ReturnsOld ? Get(call) : null;
        if (options.Condition is not null && call.Keys.Find(call[1]).Exists != (options.Condition == "xx"))
            return old ?? Reply.Nil;
        if (options.Expiry == "keepttl")
            call.Keys.Find(call[1]).Set(call[2]);
        else
            Put(call.Keys, call[1], call[2], time);
        return old ?? Reply.Ok;
    }

    /// <param name="unit">In milliseconds.</param>
    public static Reply SetExpiring(Call call, long unit)
    {
        Put(call.Keys, call[1], call[3], ExpiryCommands.TimeOf(call, call[2], unit, isAbsolute: false, lowest: 1));
        return Reply.Ok;
    }

    public static Reply SetIfAbsent(Call call)
    {
        if (call.Keys.Find(call[1]).Exists)
            return 0;
        Put(call.Keys, call[1], call[2], AisTime.End);
        return 1;
    }

    public static Reply SetMany(Call call)
    {
        if (call.Count % 2 == 0)
            throw ReplyException.Arity("mset");
        for (var index = 1; index < call.Count; index += 2)
            Put(call.Keys, call[index], call[index + 1], AisTime.End);
        return Reply.Ok;
    }

    public static Reply Add(Call call, long amount)
    {
        var key = call.Keys.Read(call[1], KeyType.String);
        var sum = Sum(key.Exists ? key.Data.Span.Integer() : 0, amount);
        key.Set(Argument.Of(sum));
        return sum;
    }

    public static Reply Subtract(Call call) =>
        call[2].Integer() is not long.MinValue and var amount
            ? Add(call, -amount)
            : throw new ReplyException("ERR decrement would overflow");

    public static long Sum(long value, long amount) => (Int128)value + amount == unchecked(value + amount)
        ? value + amount
        : throw new ReplyException("ERR increment or decrement would overflow");

    private static Reply ValueOf(Key key) => key is { Exists: true, Type: KeyType.String } ? new Reply.Bulk(key.Data) : Reply.Nil;

    private static void Put(Keyspace keys, byte[] name, byte[] value, long time)
    {
        var key = keys.Replace(name);
        key.Set(value);
        key.Expire(time, keys.Now);
    }

    /// <summary>Of SET and GETEX. An option may be repeated, but not contradicted.</summary>
    private record struct Options(string? Condition, bool ReturnsOld, string? Expiry, byte[]? Amount)
    {
        public static Options Of(Call call, bool isSet)
        {
            Options options = default;
            for (var index = isSet ? 3 : 2; index < call.Count; index++)
            {
                var word = call[index].Keyword();
                if (isSet && word == "get")
                    options.ReturnsOld = true;
                else if (isSet && word is "nx" or "xx" && (options.Condition ?? word) == word)
                    options.Condition = word;
                else if (word == (isSet ? "keepttl" : "persist") && (options.Expiry ?? word) == word)
                    options.Expiry = word;
                else if (word is "ex" or "px" or "exat" or "pxat" && (options.Expiry ?? word) == word && ++index < call.Count)
                    (options.Expiry, options.Amount) = (word, call[index]);
                else
                    throw ReplyException.Syntax;
            }

            return options;
        }

        public readonly long TimeOf(Call call) => Amount is null
            ? AisTime.End
            : ExpiryCommands.TimeOf(call, Amount, Expiry is "ex" or "exat" ? 1000 : 1, isAbsolute: Expiry is "exat" or "pxat", lowest: 1);
    }
}
