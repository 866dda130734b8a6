namespace Checkpoint.Redis;

internal static class StringCommands
{
    private const long Second = 1000;

    public static KeyCommand[] All =>
    [
        new("get", 2, Effect.Reads, Get),
        new("mget", -2, Effect.Reads, GetMany),
        new("getex", -2, Effect.Writes, GetAndExpire),
        new("getdel", 2, Effect.Writes, GetAndDelete),
        new("getset", 3, Effect.Writes, GetAndSet),
        new("set", -3, Effect.Writes, Set),
        new("setex", 4, Effect.Writes, call => SetExpiring(call, Second)),
        new("psetex", 4, Effect.Writes, call => SetExpiring(call, 1)),
        new("setnx", 3, Effect.Writes, SetIfAbsent),
        new("mset", -3, Effect.Writes, SetMany),
        new("msetnx", -3, Effect.Writes, SetManyIfAbsent),
        new("incr", 2, Effect.Writes, call => Add(call, 1)),
        new("decr", 2, Effect.Writes, call => Add(call, -1)),
        new("incrby", 3, Effect.Writes, call => Add(call, call[2].Integer())),
        new("decrby", 3, Effect.Writes, Subtract),
        new("incrbyfloat", 3, Effect.Writes, AddReal),
        new("strlen", 2, Effect.Reads, Length),
        new("getrange", 4, Effect.Reads, GetRange),
        new("substr", 4, Effect.Reads, GetRange),
        new("setrange", 4, Effect.Writes, SetRange),
        new("append", 3, Effect.Writes, Append),
    ];

    public static long Sum(long value, long amount) => (Int128)value + amount == unchecked(value + amount)
        ? value + amount
        : throw new ReplyException("ERR increment or decrement would overflow");

    private static Reply Get(Call call) => ValueOf(call.Keys.ReadText(call[1]));

    private static Reply.List GetMany(Call call) =>
        new Reply.List([.. call.Arguments.Skip(1).Select(name => ValueOf(call.Keys.TryReadText(name)))]);

    private static Reply GetAndExpire(Call call)
    {
        var options = Options.Of(call, isSet: false);
        var key = call.Keys.ReadText(call[1]);
        var value = ValueOf(key);
        if (key.Exists && (options.Amount is not null || (options.Expiry == "persist" && key.ExpirationTime != AisTime.End)))
            ExpiryCommands.ChangeExpiration(call, key, options.TimeOf(call));
        return value;
    }

    private static Reply GetAndDelete(Call call)
    {
        var value = Get(call);
        call.Keys.Delete(call[1]);
        return value;
    }

    private static Reply Set(Call call)
    {
        var options = Options.Of(call, isSet: true);
        var time = options.TimeOf(call);
        var old = options.ReturnsOld ? Get(call) : null;
        if (options.Condition is not null && call.Keys.Find(call[1]).Exists != (options.Condition == "xx"))
            return old ?? Reply.Nil;
        if (options.Expiry == "keepttl")
        {
            call.Keys.Find(call[1]).Set(call[2]);
            call.Announce("set");
        }
        else
        {
            Put(call.Keys, call[1], call[2], time);
        }

        return old ?? Reply.Ok;
    }

    /// <param name="unit">In milliseconds.</param>
    private static Reply SetExpiring(Call call, long unit)
    {
        Put(call.Keys, call[1], call[3], ExpiryCommands.TimeOf(call, call[2], unit, isAbsolute: false, lowest: 1));
        return Reply.Ok;
    }

    private static Reply SetIfAbsent(Call call)
    {
        if (call.Keys.Find(call[1]).Exists)
            return 0;
        Put(call.Keys, call[1], call[2], AisTime.End);
        return 1;
    }

    private static Reply SetMany(Call call)
    {
        if (call.Count % 2 == 0)
            throw ReplyException.Arity("mset");
        for (var index = 1; index < call.Count; index += 2)
            Put(call.Keys, call[index], call[index + 1], AisTime.End);
        return Reply.Ok;
    }

    private static Reply Add(Call call, long amount)
    {
        var key = call.Keys.ReadText(call[1]);
        var sum = Sum(key.Exists ? key.Data.Span.Integer() : 0, amount);
        key.Set(Argument.Of(sum));
        call.Announce("incrby");
        return sum;
    }

    private static Reply Subtract(Call call) =>
        call[2].Integer() is not long.MinValue and var amount
            ? Add(call, -amount)
            : throw new ReplyException("ERR decrement would overflow");

    private static Reply.Bulk AddReal(Call call)
    {
        var key = call.Keys.ReadText(call[1]);
        var sum = Argument.RealSum(key.Exists ? key.Data.Span : "0"u8, call[2], "ERR value is not a valid float");
        key.Set(sum);
        call.Announce("incrbyfloat");
        return new Reply.Bulk(sum);
    }

    private static Reply GetAndSet(Call call)
    {
        var old = Get(call);
        Put(call.Keys, call[1], call[2], AisTime.End);
        return old;
    }

    private static Reply SetManyIfAbsent(Call call)
    {
        if (call.Count % 2 == 0)
            throw ReplyException.Arity("msetnx");
        if (call.Arguments.Skip(1).Chunk(2).Select(pair => call.Keys.Find(pair[0])).ToList().Exists(key => key.Exists))
            return 0;
        SetMany(call);
        return 1;
    }

    private static Reply Length(Call call) => call.Keys.Find(call[1]) is { Type: KeyType.Text } key ? key.Size : call.Keys.ReadText(call[1]).Size;

    private static Reply GetRange(Call call)
    {
        var start = call[2].Integer();
        var end = call[3].Integer();
        var data = call.Keys.ReadText(call[1]).Data;
        if (end < 0 && start < 0 && start > end)
            return "";

        // Unlike the range of a list, one that ends before the string still has the first byte.
        var (first, count) = Argument.Span(start, Math.Max(end, -data.Length), data.Length);
        return new Reply.Bulk(data.Slice(first, count));
    }

    private static Reply SetRange(Call call)
    {
        var offset = call[2].Integer();
        if (offset < 0)
            throw new ReplyException("ERR offset is out of range");
        var key = call.Keys.ReadText(call[1]);
        return call[3].Length == 0 ? key.Size : WriteAt(call, key, offset, call[3]);
    }

    private static Reply Append(Call call)
    {
        var key = call.Keys.ReadText(call[1]);
        return WriteAt(call, key, key.Size, call[2]);
    }

    /// <returns>The new length.</returns>
    private static long WriteAt(Call call, Key key, long offset, byte[] bytes)
    {
        const int RedisMaxBytes = 512 << 20;
        if (offset > RedisMaxBytes - bytes.Length)
            throw new ReplyException("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        if (offset > RedisKeys.ValueMaxBytes - bytes.Length)
            throw ReplyException.TooLarge($"string exceeds maximum allowed size of {RedisKeys.ValueMaxBytes >> 20} MiB");
        var length = Math.Max(key.Size, offset + bytes.Length);
        bytes.CopyTo(key.Edit((int)length, call.Keys.Charge)[(int)offset..]);
        key.OnEdited();
        call.Announce(call[0].Keyword());
        return length;
    }

    private static Reply ValueOf(Key? key) => key is { Exists: true } ? new Reply.Bulk(key.Data) : Reply.Nil;

    private static void Put(Keyspace keys, byte[] name, byte[] value, long time)
    {
        var key = keys.Replace(name);
        key.Set(value);
        key.Expire(time, keys.Now);
        keys.Announce(name, "set");
        if (time != AisTime.End)
            keys.Announce(name, "expire");
        if (!key.Exists)
            keys.Announce(name, "expired");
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
