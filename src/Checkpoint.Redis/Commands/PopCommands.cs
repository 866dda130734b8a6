namespace Checkpoint.Redis;

/// <summary>
/// The commands that take elements from the first of several keys that has any. A blocking one only looks once here. If its reply is nil,
/// the queue makes it wait and runs it again.
/// </summary>
internal static class PopCommands
{
    public static KeyCommand[] All =>
    [
        Blocks("blpop", -3, arguments => One(arguments, KeyType.List, isFromStart: true)),
        Blocks("brpop", -3, arguments => One(arguments, KeyType.List, isFromStart: false)),
        Blocks("bzpopmin", -3, arguments => One(arguments, KeyType.SortedSet, isFromStart: true)),
        Blocks("bzpopmax", -3, arguments => One(arguments, KeyType.SortedSet, isFromStart: false)),
        Blocks("blmove", 6, arguments => Move(arguments, ListCommands.IsLeft(arguments[3]), ListCommands.IsLeft(arguments[4]))),
        Blocks("brpoplpush", 4, arguments => Move(arguments, fromLeft: false, toLeft: true)),
        Blocks("blmpop", -5, arguments => Many(arguments[2..], KeyType.List) with { Timeout = Timeouts.OfSeconds(arguments[1]) }),
        Blocks("bzmpop", -5, arguments => Many(arguments[2..], KeyType.SortedSet) with { Timeout = Timeouts.OfSeconds(arguments[1]) }),
        new("lmpop", -4, Effect.Writes, call => Many(call.Arguments[1..], KeyType.List).Run(call)),
        new("zmpop", -4, Effect.Writes, call => Many(call.Arguments[1..], KeyType.SortedSet).Run(call)),
    ];

    private static KeyCommand Blocks(string name, int arity, Func<byte[][], Pop> parse) =>
        new(name, arity, Effect.Writes, call => parse(call.Arguments).Run(call)) { BlockingOf = arguments => parse(arguments).Blocking };

    private static Pop One(byte[][] arguments, KeyType type, bool isFromStart)
    {
        return new(type, arguments[1..^1], TakeOne) { Timeout = Timeouts.OfSeconds(arguments[^1]) };

        Reply TakeOne(Call call, byte[] name) => new Reply.List([new Reply.Bulk(name), .. Take(call, name, type, 1, isFromStart).Items]);
    }

    private static Pop Move(byte[][] arguments, bool fromLeft, bool toLeft) =>
        new(KeyType.List, [arguments[1]], (call, _) => ListCommands.Move(call, fromLeft, toLeft))
        {
            Timeout = Timeouts.OfSeconds(arguments[^1]),
            Nothing = Reply.Nil,
        };

    /// <param name="arguments">From the number of keys on.</param>
    private static Pop Many(byte[][] arguments, KeyType type)
    {
        var keyCount = arguments[0].Positive("numkeys");
        if (keyCount >= arguments.Length - 1)
            throw ReplyException.Syntax;
        var end = 1 + (int)keyCount;
        var isFromStart = type == KeyType.List ? ListCommands.IsLeft(arguments[end]) : IsLowest(arguments[end]);
        var count = CountOf(arguments[(end + 1)..]);
        return new(type, arguments[1..end], TakeMany);

        Reply TakeMany(Call call, byte[] name)
        {
            var taken = Take(call, name, type, count, isFromStart);
            var elements = type == KeyType.List ? taken : new([.. taken.Items.Chunk(2).Select(pair => new Reply.List(pair))]);
            return new Reply.List([new Reply.Bulk(name), elements]);
        }
    }

    private static bool IsLowest(byte[] end) => end.Keyword() is "min" or "max" ? end.Keyword() == "min" : throw ReplyException.Syntax;

    private static long CountOf(byte[][] options)
    {
        if (options.Length == 0)
            return 1;
        if (options.Length == 1 || options[0].Keyword() != "count")
            throw ReplyException.Syntax;
        var count = options[1].Positive("count");
        return options.Length == 2 ? count : throw ReplyException.Syntax;
    }

    private static Reply.List Take(Call call, byte[] name, KeyType type, long count, bool isFromStart) => type == KeyType.List
        ? ListCommands.Take(call, name, count, atLeft: isFromStart)
        : SortedSetCommands.Take(call, name, count, isHighest: !isFromStart);

    /// <param name="TakeFrom">Gets a key that has elements.</param>
    private sealed record Pop(KeyType Type, byte[][] Keys, Func<Call, byte[], Reply> TakeFrom)
    {
        public long Timeout { get; init; }

        public Reply Nothing { get; init; } = Reply.NilList;

        public Blocking Blocking => new(Type, Keys, Timeout);

        public Reply Run(Call call)
        {
            var name = Array.Find(Keys, key => call.Keys.OpenAwaited<CollectionValue>(key, Type).Count > 0);
            return name is null ? Nothing : TakeFrom(call, name);
        }
    }
}
