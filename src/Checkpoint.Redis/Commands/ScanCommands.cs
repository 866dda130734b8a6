using System.Globalization;

namespace Checkpoint.Redis;

/// <summary>Commands that list keys, or the elements of one key step by step.</summary>
internal static class ScanCommands
{
    /// <summary>Steps of the host's scan for one SCAN, whatever its COUNT.</summary>
    private const int PagesMax = 16;

    /// <summary>The SCAN of a script goes on until it has found this many keys.</summary>
    private const int FoundInScript = 1000;

    public static KeyCommand[] All =>
    [
        new("keys", 2, Effect.Reads, call => NamesOf(call, call.Keys.ListAtomically(new(0, Glob.Checked(call[1]).Text(), null)))),
        new("scan", -2, Effect.Reads, Scan),
        new("randomkey", 1, Effect.Reads, RandomKey),
        new("hscan", -3, Effect.Reads, call => ScanFields(call, KeyType.Hash)),
        new("sscan", -3, Effect.Reads, call => ScanFields(call, KeyType.Set)),
        new("zscan", -3, Effect.Reads, ScanMembers),
    ];

    private static Reply.List NamesOf(Call call, Listing listing) => new([.. call.Keys.Counted(listing.Ids).Select(id => new Reply.Bulk(id.Bytes))]);

    private static Reply.List Page(uint next, Reply.List items) => new([$"{next}", items]);

    private static Reply.List Scan(Call call)
    {
        var cursor = CursorOf(call[1]);
        var options = Options.Of(call.Arguments.Skip(2), takesType: true);
        var request = new ListingRequest(cursor, options.Pattern?.Text(), options.Type);
        var listing = call.IsInScript
            ? call.Keys.ListAtomically(request with { FoundMax = FoundInScript })
            : call.Keys.List(request with { VisitedMax = options.Count, PagesMax = PagesMax });
        return Page(listing.Next, NamesOf(call, listing));
    }

    private static Reply RandomKey(Call call)
    {
        var random = call.Keys.Current.Random;
        var ids = call.Keys.List(new((uint)random.NextInt64(uint.MaxValue), null, null) { FoundMax = 1 }).Ids;

        // The run may have deleted as many of the listed keys as it has used.
        if (ids.Count == 0)
            ids = call.Keys.List(new(0, null, null) { FoundMax = call.Keys.Count + 1 }).Ids;
        return ids.Count == 0 ? Reply.Nil : new Reply.Bulk(ids[random.Next(ids.Count)].Bytes);
    }

    private static Reply.List ScanFields(Call call, KeyType type)
    {
        var cursor = CursorOf(call[2]);
        var map = call.Keys.Open<FieldMap>(call[1], type);
        var options = Options.Of(map.Count == 0 ? [] : call.Arguments.Skip(3), takesType: false);
        if (options.Pattern is not null)
            call.Keys.RequirePool();
        var (next, entries) = map.Scan(cursor, options.Count);
        var chosen = call.Keys.Counted(entries).Where(entry => options.Matches(entry.Key));
        return Page(next, new([.. chosen.SelectMany(entry => type == KeyType.Set ? [new Reply.Bulk(entry.Key)] : HashCommands.PairOf(entry))]));
    }

    private static Reply.List ScanMembers(Call call)
    {
        var cursor = CursorOf(call[2]);
        var set = SortedSetCommands.SetOf(call, call[1]);
        var options = Options.Of(set.Count == 0 ? [] : call.Arguments.Skip(3), takesType: false);
        if (options.Pattern is not null)
            call.Keys.RequirePool();
        var (next, members) = set.Scan(cursor, options.Count);
        var chosen = call.Keys.Counted(members).Where(member => options.Matches(member.Member));
        return Page(next, new([.. chosen.SelectMany(member => (Reply[])[new Reply.Bulk(member.Member), new Reply.Real(member.Score).Text])]));
    }

    private static uint CursorOf(byte[] argument) => ulong.TryParse(argument, NumberStyles.None, CultureInfo.InvariantCulture, out var cursor)
        ? uint.CreateSaturating(cursor)
        : throw new ReplyException("ERR invalid cursor");

    private sealed record Options(byte[]? Pattern = null, int Count = 10, string? Type = null)
    {
        public static Options Of(IEnumerable<byte[]> arguments, bool takesType)
        {
            Options options = new();
            foreach (var pair in arguments.Chunk(2))
                options = (pair.Length == 2 ? pair[0].Keyword() : "") switch
                {
                    "match" => options with { Pattern = Glob.Checked(pair[1]) },
                    "count" when pair[1].Integer() is > 0 and var count => options with { Count = int.CreateSaturating(count) },
                    "type" when takesType => options with { Type = pair[1].Keyword() },
                    _ => throw ReplyException.Syntax,
                };
            return options;
        }

        public bool Matches(ReadOnlyMemory<byte> name) => Pattern is null || Glob.Matches(Pattern, name.Span);
    }
}
