namespace Checkpoint.Redis;

/// <summary>Each unit is given in milliseconds.</summary>
internal static class ExpiryCommands
{
    private const long Second = 1000;

    public static KeyCommand[] All =>
    [
        new("expire", -3, Effect.Writes, call => Expire(call, Second, isAbsolute: false)),
        new("pexpire", -3, Effect.Writes, call => Expire(call, 1, isAbsolute: false)),
        new("expireat", -3, Effect.Writes, call => Expire(call, Second, isAbsolute: true)),
        new("pexpireat", -3, Effect.Writes, call => Expire(call, 1, isAbsolute: true)),
        new("persist", 2, Effect.Writes, Persist),
        new("ttl", 2, Effect.Reads, call => TimeSince(call, call.Keys.NowMilliseconds, Second)),
        new("pttl", 2, Effect.Reads, call => TimeSince(call, call.Keys.NowMilliseconds, 1)),
        new("expiretime", 2, Effect.Reads, call => TimeSince(call, 0, Second)),
        new("pexpiretime", 2, Effect.Reads, call => TimeSince(call, 0, 1)),
    ];

    public static Reply Expire(Call call, long unit, bool isAbsolute)
    {
        var conditions = ConditionsOf(call);
        var time = TimeOf(call, call[2], unit, isAbsolute, long.MinValue);
        var key = call.Keys.Find(call[1]);
        if (!key.Exists || !conditions.All(Holds))
            return 0;
        ChangeExpiration(call, key, time);
        return 1;

        bool Holds(string condition) => condition switch
        {
            "nx" => key.ExpirationTime == AisTime.End,
            "xx" => key.ExpirationTime != AisTime.End,
            "gt" => time > key.ExpirationTime,
            _ => time < key.ExpirationTime,
        };
    }

    public static Reply Persist(Call call)
    {
        if (call.Keys.Find(call[1]) is not { ExpirationTime: not AisTime.End } key)
            return 0;
        ChangeExpiration(call, key, AisTime.End);
        return 1;
    }

    /// <param name="key">The command's first key, which exists.</param>
    public static void ChangeExpiration(Call call, Key key, long time)
    {
        key.Expire(time, call.Keys.Now);
        if (key.Exists)
            call.Announce(time == AisTime.End ? "persist" : "expire");
        else
            call.Announce("del");
    }

    /// <param name="since">Milliseconds since 1970 UTC.</param>
    public static Reply TimeSince(Call call, long since, long unit) => call.Keys.Find(call[1]) switch
    {
        { Exists: false } => -2,
        { ExpirationTime: AisTime.End } => -1,

        // A key can be past its time by this host's clock, and not yet by the primary's.
        var key => (Math.Max(0, KeyTime.MillisecondsOf(key.ExpirationTime) - since) + (unit / 2)) / unit,
    };

    /// <returns>A <see cref="KeyTime"/>, or 0 if it is past.</returns>
    public static long TimeOf(Call call, byte[] argument, long unit, bool isAbsolute, long lowest)
    {
        var span = (Int128)argument.Integer() * unit;
        var milliseconds = span + (isAbsolute ? 0 : call.Keys.NowMilliseconds);
        if (span < lowest || milliseconds > long.MaxValue)
            throw new ReplyException($"ERR invalid expire time in '{call[0].Keyword()}' command");
        return milliseconds <= call.Keys.NowMilliseconds ? 0 : KeyTime.Of((long)milliseconds);
    }

    private static HashSet<string> ConditionsOf(Call call)
    {
        if (call.Arguments.Skip(3).FirstOrDefault(option => option.Keyword() is not ("nx" or "xx" or "gt" or "lt")) is { } unknown)
            throw new ReplyException($"ERR Unsupported option {unknown.Quoted()}");
        HashSet<string> conditions = [.. call.Arguments.Skip(3).Select(Argument.Keyword)];
        if (conditions.Contains("nx") && conditions.Count > 1)
            throw new ReplyException("ERR NX and XX, GT or LT options at the same time are not compatible");
        if (conditions.Contains("gt") && conditions.Contains("lt"))
            throw new ReplyException("ERR GT and LT options at the same time are not compatible");
        return conditions;
    }
}
