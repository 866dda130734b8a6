using System.Buffers;
using System.Collections.Frozen;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>Who sends a command.</summary>
internal sealed record Caller(string User, bool MayWrite, ScriptCache Scripts, CallerChannels Channels);

/// <summary>The channels of a user. They belong to its database 0.</summary>
/// <param name="IsSelected">That database is the selected one, so a message can be part of a commit.</param>
/// <param name="CountReceivers">The subscriptions on all hosts that a message to a channel reaches, for a command of that run.</param>
internal sealed record CallerChannels(bool MayPublish, bool IsSelected, Func<byte[], Keyspace, int> CountReceivers);

/// <summary>One execution of a <see cref="KeyCommand"/>.</summary>
/// <param name="Arguments">The first is the command's name.</param>
internal readonly record struct Call(Keyspace Keys, byte[][] Arguments, Caller Caller)
{
    public int Count => Arguments.Length;

    public bool IsInScript { get; init; }

    /// <summary>The command is, or was called by, EVAL_RO or EVALSHA_RO.</summary>
    public bool IsReadOnly { get; init; }

    public byte[] this[int index] => Arguments[index];

    /// <summary>As <see cref="Keyspace.Announce"/>, for the command's first key.</summary>
    public void Announce(string keyEvent) => Keys.Announce(this[1], keyEvent);

    /// <summary>As <see cref="Announce"/>, unless the command has changed no element.</summary>
    /// <returns>The count.</returns>
    public int AnnounceIfAny(string keyEvent, int count)
    {
        if (count > 0)
            Announce(keyEvent);
        return count;
    }
}

internal enum Effect
{
    Reads,

    /// <summary>It needs the right to write database 0, and changes no key.</summary>
    Publishes,

    Writes,

    /// <summary>It runs Lua, and a script cannot call it.</summary>
    Script,
}

/// <summary>A command that needs no connection, so that it can be part of a transaction or a script.</summary>
/// <param name="Arity">With the name; a negative one is a minimum.</param>
internal sealed record KeyCommand(string Name, int Arity, Effect Effect, Func<Call, Reply> Body)
{
    public static readonly FrozenDictionary<string, KeyCommand> All = new[]
    {
        StringCommands.All, GenericCommands.All, ExpiryCommands.All, ScanCommands.All, HashCommands.All, SetCommands.All,
        SortedSetCommands.All, SortedRangeCommands.All, CombiningCommands.All, ListCommands.All, ScriptCommands.All, BitCommands.All,
        PopCommands.All, StreamCommands.All, StreamInfoCommands.All, GroupCommands.All, PendingCommands.All, HyperLogLogCommands.All,
    }.SelectMany(group => group).ToFrozenDictionary(command => command.Name);

    /// <summary>For a command that can block outside transactions and scripts: what it waits for with these arguments, if anything.</summary>
    public Func<byte[][], Blocking?>? BlockingOf { get; init; }

    /// <summary>
    /// It changes only the consumer groups or the counters of a stream. As in Redis, that aborts no transaction which watches the stream.
    /// </summary>
    public bool IsBookkeeping { get; init; }

    /// <summary>By a name of any case, without making a string of it. It finds no subcommand.</summary>
    public static KeyCommand? Find(ReadOnlySpan<byte> name)
    {
        Span<char> lower = stackalloc char[32];
        var isWord = Ascii.ToLower(name, lower, out var length) == OperationStatus.Done && !name.Contains((byte)'|');
        return isWord && All.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(lower[..length], out var command) ? command : null;
    }

    public static bool Fits(int arity, int count) => arity > 0 ? count == arity : count >= -arity;

    public static ReplyException Denied(Caller caller, string command) =>
        new($"NOPERM User {caller.User} has no permissions to run the '{command}' command");

    public bool IsDeniedTo(Caller caller) => (Effect == Effect.Writes && !caller.MayWrite) || (Effect == Effect.Publishes && !caller.Channels.MayPublish);

    /// <exception cref="LimitException">The run has to be discarded.</exception>
    public Reply Run(Call call)
    {
        if (IsDeniedTo(call.Caller))
            return Denied(call.Caller, Name).Reply;
        if (Effect is Effect.Writes or Effect.Publishes)
            call.Keys.Charge(RequestParser.BytesOf(call.Arguments));
        try
        {
            var reply = Body(call);
            call.Keys.SaveElements(IsBookkeeping);
            return reply;
        }
        catch (ReplyException error)
        {
            return call.Keys.Current.OnError(Name, error.Reply);
        }
        catch (WireFormatException damaged)
        {
            throw LimitException.Damaged(damaged);
        }
    }
}
