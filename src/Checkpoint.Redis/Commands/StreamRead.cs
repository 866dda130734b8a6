namespace Checkpoint.Redis;

/// <summary>One XREAD or XREADGROUP.</summary>
/// <param name="Count">The most entries of each stream.</param>
/// <param name="Timeout">As in <see cref="Redis.Blocking"/>; null if it does not block.</param>
internal sealed record StreamRead(byte[][] Keys, byte[][] Ids, long Count, long? Timeout)
{
    public Blocking? Blocking => Timeout is { } timeout ? new(KeyType.Stream, Keys, timeout) { Group = Reader?.Group.Text() } : null;

    /// <summary>Null for XREAD.</summary>
    private GroupRead? Reader { get; init; }

    public static StreamRead Parse(byte[][] arguments, bool isInScript)
    {
        var count = 0L;
        long? timeout = null;
        var isOfGroup = arguments[0].Keyword() == "xreadgroup";
        var isAcknowledged = true;
        byte[][]? names = null;
        for (var index = 1; index < arguments.Length; index += 2)
        {
            var rest = arguments.AsSpan(index + 1);
            switch (arguments[index].Keyword())
            {
                case "count" when rest.Length > 0:
                    count = rest[0].Integer();
                    break;
                case "block" when rest.Length > 0 && isInScript:
                    throw new ReplyException($"ERR {arguments[0].Text()} command is not allowed with BLOCK option from scripts");
                case "block" when rest.Length > 0:
                    timeout = Timeouts.OfMilliseconds(rest[0]);
                    break;
                case "streams" when rest.Length % 2 != 0:
                    throw new ReplyException($"ERR Unbalanced '{arguments[0].Keyword()}' list of streams: "
                        + $"for each stream key an ID or '{(isOfGroup ? '>' : '$')}' must be specified.");
                case "streams" when rest.Length > 0 && isOfGroup && names is null:
                    throw new ReplyException("ERR Missing GROUP option for XREADGROUP");
                case "streams" when rest.Length > 0:
                    var half = rest.Length / 2;
                    return new([.. rest[..half]], [.. rest[half..]], count > 0 ? count : long.MaxValue, timeout)
                    {
                        Reader = names is null ? null : new(names[0], names[1], isAcknowledged),
                    };
                case "group" when rest.Length > 1 && isOfGroup:
                    names = [rest[0], rest[1]];
                    index++;
                    break;
                case "noack" when isOfGroup:
                    isAcknowledged = false;
                    index--;
                    break;
                case "group" when rest.Length > 1:
                case "noack":
                    var option = arguments[index].Text().ToUpperInvariant();
                    throw new ReplyException($"ERR The {option} option is only supported by XREADGROUP. You called XREAD instead.");
                default:
                    throw ReplyException.Syntax;
            }
        }

        throw ReplyException.Syntax;
    }

    public Reply Run(Call call)
    {
        if (Reader is not null)
            return Reader.Run(call, this);
        var run = call.Keys.Current;
        run.StreamPositions = new StreamId[Keys.Length];
        List<Reply> found = [];
        foreach (var (index, name) in Keys.Index())
        {
            var stream = call.Keys.OpenAwaited<StreamEntries>(name, KeyType.Stream);

            // "$" stands for the last id at the time when the command began to wait.
            var position = run.Work.FirstLook?.StreamPositions[index] ?? PositionOf(Ids[index], stream);
            run.StreamPositions[index] = position;
            var first = stream.CountUpTo(position);
            var count = (int)Math.Min(Count, stream.Count - first);
            if (count > 0)
                found.Add(new Reply.List([new Reply.Bulk(name), StreamCommands.RepliesOf(call, stream.Range(first, count))]));
        }

        return found.Count > 0 ? new Reply.NestedMap(found) : Reply.NilList;
    }

    private static StreamId PositionOf(byte[] text, StreamEntries stream) => text switch
    {
        [(byte)'$'] => stream.LastId,
        [(byte)'>'] => throw new ReplyException(
            "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."),
        _ => StreamCommands.IdOf(text),
    };
}
