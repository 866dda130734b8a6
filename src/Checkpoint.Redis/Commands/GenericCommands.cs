namespace Checkpoint.Redis;

/// <summary>Commands for keys of any type, or for none.</summary>
internal static class GenericCommands
{
    public static Reply Delete(Call call) => call.Arguments.Skip(1).Count(name => call.Keys.Find(name).DeleteIfExists());

    public static Reply Exists(Call call) => call.Arguments.Skip(1).Count(name => call.Keys.Find(name).Exists);

    public static Reply Type(Call call) =>
        new Reply.Status(call.Keys.Find(call[1]) is { Exists: true } key ? Key.NameOf(key.Type) : "none");

    public static Reply Rename(Call call)
    {
        if (call.Keys.Read(call[1], null) is not { Exists: true } source)
            throw new ReplyException("ERR no such key");
        var target = call.Keys.Replace(call[2]);
        if (target == source)
            return Reply.Ok;
        var data = source.Data;
        call.Keys.Charge(data.Length);
        target.Delete();
        target.Set(data, source.Type);
        target.SetExpiration(source.ExpirationTime);
        source.Delete();
        return Reply.Ok;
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
        var key = call.Count == 2 ? call.Keys.Find(call[1]) : call.Keys.Read(call[1], KeyType.String);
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
}
