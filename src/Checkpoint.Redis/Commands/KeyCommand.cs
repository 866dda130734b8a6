using System.Collections.Frozen;

namespace Checkpoint.Redis;

/// <summary>Who sends a command.</summary>
internal sealed record Caller(string User, bool MayWrite, ScriptCache Scripts);

/// <summary>One execution of a <see cref="KeyCommand"/>.</summary>
/// <param name="Arguments">The first is the command's name.</param>
internal readonly record struct Call(Keyspace Keys, byte[][] Arguments, Caller Caller)
{
    public int Count => Arguments.Length;

    public byte[] this[int index] => Arguments[index];
}

internal enum Effect
{
    Reads,
    Writes,

    /// <summary>It runs Lua, and a script cannot call it.</summary>
    Script,
}

/// <summary>A command that needs no connection, so that it can be part of a transaction or a script.</summary>
/// <param name="Arity">With the name; a negative one is a minimum.</param>
internal sealed record KeyCommand(string Name, int Arity, Effect Effect, Func<Call, Reply> Body)
{
    private const long Second = 1000;

    public static readonly FrozenDictionary<string, KeyCommand> All = new KeyCommand[]
    {
        new("get", 2, Effect.Reads, StringCommands.Get),
        new("mget", -2, Effect.Reads, StringCommands.GetMany),
        new("getex", -2, Effect.Writes, StringCommands.GetAndExpire),
        new("getdel", 2, Effect.Writes, StringCommands.GetAndDelete),
        new("set", -3, Effect.Writes, StringCommands.Set),
        new("setex", 4, Effect.Writes, call => StringCommands.SetExpiring(call, Second)),
        new("psetex", 4, Effect.Writes, call => StringCommands.SetExpiring(call, 1)),
        new("setnx", 3, Effect.Writes, StringCommands.SetIfAbsent),
        new("mset", -3, Effect.Writes, StringCommands.SetMany),
        new("incr", 2, Effect.Writes, call => StringCommands.Add(call, 1)),
        new("decr", 2, Effect.Writes, call => StringCommands.Add(call, -1)),
        new("incrby", 3, Effect.Writes, call => StringCommands.Add(call, call[2].Integer())),
        new("decrby", 3, Effect.Writes, StringCommands.Subtract),
        new("del", -2, Effect.Writes, GenericCommands.Delete),
        new("unlink", -2, Effect.Writes, GenericCommands.Delete),
        new("exists", -2, Effect.Reads, GenericCommands.Exists),
        new("type", 2, Effect.Reads, GenericCommands.Type),
        new("rename", 3, Effect.Writes, GenericCommands.Rename),
        new("memory|usage", -3, Effect.Reads, GenericCommands.MemoryUsage),
        new("expire", -3, Effect.Writes, call => ExpiryCommands.Expire(call, Second, isAbsolute: false)),
        new("pexpire", -3, Effect.Writes, call => ExpiryCommands.Expire(call, 1, isAbsolute: false)),
        new("expireat", -3, Effect.Writes, call => ExpiryCommands.Expire(call, Second, isAbsolute: true)),
        new("pexpireat", -3, Effect.Writes, call => ExpiryCommands.Expire(call, 1, isAbsolute: true)),
        new("persist", 2, Effect.Writes, ExpiryCommands.Persist),
        new("ttl", 2, Effect.Reads, call => ExpiryCommands.TimeToLive(call, Second)),
        new("pttl", 2, Effect.Reads, call => ExpiryCommands.TimeToLive(call, 1)),
        new("hget", 3, Effect.Reads, HashCommands.Get),
        new("hmget", -3, Effect.Reads, HashCommands.GetMany),
        new("hgetall", 2, Effect.Reads, HashCommands.GetAll),
        new("hset", -4, Effect.Writes, HashCommands.Set),
        new("hmset", -4, Effect.Writes, HashCommands.SetMany),
        new("hdel", -3, Effect.Writes, HashCommands.Delete),
        new("hincrby", 4, Effect.Writes, HashCommands.Add),
        new("eval", -3, Effect.Script, ScriptCommands.Evaluate),
        new("evalsha", -3, Effect.Script, call => ScriptCommands.Run(call, call.Caller.Scripts.Find)),
        new("script|load", 3, Effect.Script, call => call.Caller.Scripts.Load(call[2], ScriptCache.Usage.Named).Hash),
        new("script|exists", -3, Effect.Script, ScriptCommands.Exists),
        new("script|flush", -2, Effect.Script, ScriptCommands.Flush),
        new("ping", -1, Effect.Reads, call => GenericCommands.Ping(call.Arguments)),
        new("echo", 2, Effect.Reads, call => new Reply.Bulk(call[1])),
        new("time", 1, Effect.Reads, GenericCommands.Time),
    }.ToFrozenDictionary(command => command.Name);

    public static bool Fits(int arity, int count) => arity > 0 ? count == arity : count >= -arity;

    public static ReplyException Denied(Caller caller, string command) =>
        new($"NOPERM User {caller.User} has no permissions to run the '{command}' command");

    /// <exception cref="LimitException">The run has to be discarded.</exception>
    public Reply Run(Call call)
    {
        if (Effect == Effect.Writes && !call.Caller.MayWrite)
            return Denied(call.Caller, Name).Reply;
        if (Effect == Effect.Writes)
            call.Keys.Charge(RequestParser.BytesOf(call.Arguments));
        try
        {
            return Body(call);
        }
        catch (ReplyException error)
        {
            return error.Reply;
        }
    }
}
