using System.Text;

namespace Checkpoint.Redis;

/// <summary>Libraries swallow errors, so the operator is shown all but the ordinary ones.</summary>
internal enum ErrorKind
{
    /// <summary>Redis would answer the same, or the outcome is unknown.</summary>
    Ordinary,

    /// <summary>Its text quotes the arguments, so it must not be logged.</summary>
    UnknownCommand,

    /// <summary>One of our limits, or something that only Redis can do.</summary>
    Refusal,

    /// <summary>Nothing was applied, and the client may send the command again.</summary>
    TryAgain,
}

/// <summary>A reply, independent of the protocol's version. Each character of a text stands for one byte.</summary>
internal abstract record Reply
{
    /// <summary>For the type, the length and the ends of lines.</summary>
    public const int HeadBytes = 16;

    public static readonly Reply Ok = new Status("OK");
    public static readonly Reply Nil = new Null(IsList: false);
    public static readonly Reply NilList = new Null(IsList: true);

    /// <summary>Nothing is sent.</summary>
    public static readonly Reply None = new Several([]);

    public static implicit operator Reply(long number) => new Number(number);

    public static implicit operator Reply(string text) => new Bulk(Encoding.Latin1.GetBytes(text));

    public static Reply BulkOrNil(ReadOnlyMemory<byte>? bytes) => bytes is { } value ? new Bulk(value) : Nil;

    /// <summary>About the length of its encoding.</summary>
    public long Size() => HeadBytes + this switch
    {
        Bulk bulk => bulk.Bytes.Length,
        List list => list.Items.Sum(item => item.Size()),
        Several several => several.Replies.Sum(reply => reply.Size()),
        Status status => status.Text.Length,
        Error error => error.Text.Length,
        Verbatim verbatim => verbatim.Text.Length,
        BigNumber number => number.Text.Length,
        _ => 0,
    };

    public sealed record Status(string Text) : Reply;

    /// <param name="Text">Begins with a code such as ERR.</param>
    public sealed record Error(string Text, ErrorKind Kind = ErrorKind.Ordinary) : Reply
    {
        /// <summary>The operator sees it in place of a text that names a key. A key can be a secret, such as a session's id.</summary>
        public string? LoggedText { get; init; }

        public static Error TryAgain(string because) => new($"TRYAGAIN nothing was applied, because {because}", ErrorKind.TryAgain);
    }

    public sealed record Number(long Value) : Reply;

    public sealed record Bulk(ReadOnlyMemory<byte> Bytes) : Reply;

    /// <summary>A score; a bulk string in RESP2.</summary>
    public sealed record Real(double Value) : Reply
    {
        public string Text => NumberText.Shortest(Value);
    }

    /// <summary>Text for people; a bulk string in RESP2.</summary>
    /// <param name="Format">Three characters.</param>
    public sealed record Verbatim(string Text, string Format = "txt") : Reply;

    /// <summary>A bulk string in RESP2.</summary>
    public sealed record BigNumber(string Text) : Reply;

    /// <param name="IsList">RESP2 has a null array beside the null string.</param>
    public sealed record Null(bool IsList) : Reply;

    public record List(IReadOnlyList<Reply> Items) : Reply;

    /// <param name="Items">Keys and values in turn.</param>
    public sealed record Map(IReadOnlyList<Reply> Items) : List(Items);

    /// <summary>An array in RESP2.</summary>
    public sealed record Set(IReadOnlyList<Reply> Items) : List(Items);

    /// <summary>In RESP3 each pair is an array of its own.</summary>
    /// <param name="Items">The first and the second of each pair in turn.</param>
    public sealed record Pairs(IReadOnlyList<Reply> Items) : List(Items);

    /// <summary>A map in RESP3.</summary>
    /// <param name="Items">Each is a list of a key and its value.</param>
    public sealed record NestedMap(IReadOnlyList<Reply> Items) : List(Items);

    public sealed record Push(IReadOnlyList<Reply> Items) : List(Items);

    /// <summary>Several replies to one command.</summary>
    public sealed record Several(IReadOnlyList<Reply> Replies) : Reply;
}

/// <summary>Ends a command with an error reply, before it has changed anything.</summary>
internal class ReplyException(Reply.Error reply) : Exception(reply.Text)
{
    public ReplyException(string error)
        : this(new Reply.Error(error))
    {
    }

    public static ReplyException Syntax => new("ERR syntax error");

    public Reply.Error Reply => reply;

    public static ReplyException Arity(string command) => new($"ERR wrong number of arguments for '{command}' command");

    /// <inheritdoc cref="ErrorKind.Refusal"/>
    public static ReplyException Refusal(string what) => new(new Reply.Error($"ERR {what}", ErrorKind.Refusal));

    /// <inheritdoc cref="LimitException.Prefix"/>
    public static ReplyException TooLarge(string what) => new(new Reply.Error($"{LimitException.Prefix} {what}", ErrorKind.Refusal));
}

/// <summary>A command, script or EXEC has exceeded a limit. All its changes are discarded, and a script cannot catch this.</summary>
internal sealed class LimitException(string what, string prefix = LimitException.Prefix) : Exception($"{prefix} {what}; nothing was applied")
{
    /// <summary>
    /// Libraries raise an error with an unknown prefix, and proxies pass it on. For ERR, phpredis only returns false, and Laravel then
    /// loses the job. At OOM, nutcracker closes the connection that its clients share.
    /// </summary>
    public const string Prefix = "LIMIT";

    /// <summary>For the limits on the work of one command.</summary>
    public const string SmallerSteps = "work in smaller steps, as under Limits in REDIS.md";

    public Reply.Error Reply => new(Message, ErrorKind.Refusal);

    /// <summary>For a command that a bug has stopped before its commit.</summary>
    public static LimitException Of(Exception bug) => new($"{bug.GetType().Name} in the host, whose log has the details", "ERR");

    public static LimitException Damaged(WireFormatException damage) => new($"the value of a key is damaged: {damage.Message}", "ERR");
}

/// <summary>A run is discarded, and repeated once it can go on. Nothing has failed.</summary>
internal abstract class RetryException : Exception;
