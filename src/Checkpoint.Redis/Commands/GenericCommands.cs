namespace Checkpoint.Redis;

/// <summary>Commands for keys of any type, or for none.</summary>
internal static class GenericCommands
{
    public static KeyCommand[] All =>
    [
        new("del", -2, Effect.Writes, Delete),
        new("unlink", -2, Effect.Writes, Delete),
        new("exists", -2, Effect.Reads, Exists),
        new("touch", -2, Effect.Reads, Exists),
        new("type", 2, Effect.Reads, Type),
        new("rename", 3, Effect.Writes, call => Rename(call, replaces: true) ? Reply.Ok : Reply.Nil),
        new("renamenx", 3, Effect.Writes, call => Rename(call, replaces: false) ? 1 : 0),
        new("copy", -3, Effect.Writes, Copy),
        new("memory|usage", -3, Effect.Reads, MemoryUsage),
        new("publish", 3, Effect.Publishes, Publish),
        new("ping", -1, Effect.Reads, call => Ping(call.Arguments)),
        new("echo", 2, Effect.Reads, call => new Reply.Bulk(call[1])),
        new("time", 1, Effect.Reads, Time),
    ];

    public static Reply Delete(Call call)
    {
        var deleted = 0;
        foreach (var name in call.Arguments.Skip(1))
        {
            var existed = call.Keys.Delete(name);
            deleted += existed ? 1 : 0;
        }

        return deleted;
    }

    public static Reply Exists(Call call) => call.Arguments.Skip(1).Count(name => call.Keys.Find(name).Exists);

    public static Reply Type(Call call) =>
        new Reply.Status(call.Keys.Find(call[1]) is { Exists: true } key ? RedisKeys.NameOf(key.Type) : "none");

    /// <returns>Whether the key has the new name. It has not if that is taken and must not be replaced.</returns>
    public static bool Rename(Call call, bool replaces)
    {
        if (call.Keys.Read(call[1]) is not { Exists: true } source)
            throw new ReplyException("ERR no such key");
        var target = replaces ? call.Keys.Replace(call[2]) : call.Keys.Find(call[2]);
        if (target == source || (target.Exists && !replaces))
            return replaces;
        CopyValue(call, source, target);
        source.Delete();
        call.Announce("rename_from");
        call.Keys.Announce(call[2], "rename_to");
        return true;
    }

    public static Reply Copy(Call call)
    {
        if (call.Arguments.Skip(3).FirstOrDefault(option => option.Keyword() != "replace") is { } other)
            throw other.Keyword() == "db" ? ReplyException.Refusal("COPY cannot leave the selected database") : ReplyException.Syntax;
        if (call[1].SequenceEqual(call[2]))
            throw new ReplyException("ERR source and destination objects are the same");
        var source = call.Keys.Read(call[1]);
        var target = call.Keys.Find(call[2]);
        if (!source.Exists || (target.Exists && call.Count == 3))
            return 0;
        CopyValue(call, source, target);
        call.Keys.Announce(call[2], "copy_to");
        return 1;
    }

    public static Reply Publish(Call call)
    {
        var message = new ChannelMessage(call[1], call[2]);
        if (call.Caller.Channels.IsSelected)
            call.Keys.Publish(message);
        else
            call.Keys.Current.LaterMessages.Add(message);
        return call.Caller.Channels.CountReceivers(call[1], call.Keys);
    }

    /// <summary>The number is exact, so SAMPLES changes nothing.</summary>
    public static Reply MemoryUsage(Call call)
    {
        foreach (var option in call.Arguments.Skip(3).Chunk(2))
            if (option.Length < 2 || option[0].Keyword() != "samples" || option[1].Integer() < 0)
                throw ReplyException.Syntax;
        return call.Keys.Find(call[2]).Exists ? call.Keys.FootprintOf(call[2]) : Reply.Nil;
    }

    /// <summary>CHECKPOINT.FENCE key [value]. A key gets its number at the commit, so this cannot share a run with changes.</summary>
    public static Reply Fence(Call call)
    {
        if (call.Count > 3)
            throw ReplyException.Arity("checkpoint.fence");
        var key = call.Count == 2 ? call.Keys.Find(call[1]) : call.Keys.ReadText(call[1]);
        if (!key.Exists || (call.Count == 3 && !key.Data.Span.SequenceEqual(call[2])))
            return Reply.Nil;
        return key.Stored?.Tag is { IsNone: false } tag
            ? tag.Fencing
            : throw new ReplyException("ERR the key has no fencing number, because no Redis command has set it");
    }

    public static Reply Ping(byte[][] arguments) => arguments switch
    {
        [_] => new Reply.Status("PONG"),
        [_, var message] => new Reply.Bulk(message),
        _ => throw ReplyException.Arity("ping"),
    };

    public static Reply Time(Call call) =>
        new Reply.List([$"{call.Keys.Now / AisTime.NanosecondsPerSecond}", $"{call.Keys.Now % AisTime.NanosecondsPerSecond / 1000}"]);

    private static void CopyValue(Call call, Key source, Key target)
    {
        var (type, data) = call.Keys.ValueOf(call[1]);
        call.Keys.Charge(data.Length);
        target.Delete();
        target.Set(data, type);
        target.SetExpiration(source.ExpirationTime);
    }
}
