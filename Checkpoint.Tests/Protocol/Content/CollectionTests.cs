using System.Text;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Protocol;

/// <summary>Random changes of a collection and of a plain one. It grows and then shrinks, and is stored and opened again between them.</summary>
public sealed class CollectionTests
{
    private const int Rounds = 600;

    /// <summary>The check of the invariants reads everything, so a large collection gets it only in every so many rounds.</summary>
    private const int RoundsPerCheck = 10;

    private readonly Random _random = new(1);
    private byte _stored;
    private byte[] _section = [];
    private CompactionCursor? _cursor;

    [Fact(DisplayName = "A hash has what a dictionary has")]
    [Trait("Category", "Long")]
    public void Hash()
    {
        Dictionary<string, string> plain = [];
        Run<FieldMap>(
            KeyType.Hash,
            (hash, adds) =>
            {
                var field = Name();
                Assert.Equal(plain.GetValueOrDefault(field), hash.Get(BytesOf(field)) is { } old ? TextOf(old) : null);
                Assert.Equal(plain.Remove(field), adds ? !hash.Put(BytesOf(field), BytesOf(Value(field))) : hash.Remove(BytesOf(field)));
                if (adds)
                    plain[field] = TextOf(hash.Get(BytesOf(field))!.Value);
            },
            hash => Assert.Equal(plain, hash.All.ToDictionary(entry => TextOf(entry.Key), entry => TextOf(entry.Value))));
    }

    [Theory(DisplayName = "A flat set keeps its order while members are looked up, on both sides of the count at which it is hashed")]
    [InlineData(128)]
    [InlineData(129)]
    public void Lookups_while_listing(int count)
    {
        var flat = new WireWriter();
        foreach (var text in Enumerable.Range(0, count).SelectMany(number => new[] { $"user{number}", "" }))
            flat.Bytes(BytesOf(text));
        var set = (FieldMap)CollectionValue.Open((byte)KeyType.Set, flat.Written);

        Assert.Equal(count, set.All.Count(entry => set.Get(entry.Key) is not null));

        set.Verify();
    }

    [Fact(DisplayName = "A collection that loses 80% of its members, one in each commit, is rewritten once or twice and gives back a third")]
    public void Shrinks()
    {
        const int Count = 3000;
        var hash = (FieldMap)CollectionValue.Empty(KeyType.Hash);
        for (var number = 0; number < Count; number++)
            hash.Put(BytesOf($"{number}"), BytesOf("value"));
        Store(hash);
        var before = _section.Length;
        var rewrites = 0;

        for (var number = 0; number < Count * 8 / 10; number++)
        {
            hash = (FieldMap)CollectionValue.Open(_stored, _section);
            hash.Remove(BytesOf($"{number}"));
            Store(hash);
            rewrites += hash.CanPatch ? 0 : 1;
        }

        Assert.InRange(rewrites, 1, 2);
        Assert.InRange(_section.Length, 1, before * 2 / 3);
    }

    [Fact(DisplayName = "A sorted set has the order and the ranks of a sorted dictionary")]
    [Trait("Category", "Long")]
    public void Sorted_set()
    {
        Dictionary<string, double> plain = [];
        Run<ScoredMembers>(
            KeyType.SortedSet,
            (sorted, adds) =>
            {
                var member = Name();
                Assert.Equal(plain.TryGetValue(member, out var old) ? old : null, sorted.ScoreOf(BytesOf(member)));
                if (!adds)
                {
                    Assert.Equal(plain.Remove(member), sorted.Remove(BytesOf(member)));
                    return;
                }

                plain[member] = _random.Next(-40, 40) / 4.0;
                sorted.Put(BytesOf(member), plain[member]);
            },
            sorted =>
            {
                var expected = plain.OrderBy(pair => pair.Value).ThenBy(pair => pair.Key, StringComparer.Ordinal).ToList();
                Assert.Equal(expected, sorted.Range(0, sorted.Count).Select(one => KeyValuePair.Create(TextOf(one.Member), one.Score)));
                Assert.Equal(Enumerable.Range(0, plain.Count), expected.Select(pair => sorted.RankOf(pair.Value, BytesOf(pair.Key))));
            });
    }

    [Fact(DisplayName = "A list has what a plain list has")]
    public void List()
    {
        List<string> plain = [];
        Run<ElementList>(
            KeyType.List,
            (list, adds) =>
            {
                var index = new[] { 0, plain.Count, _random.Next(plain.Count + 1) }[_random.Next(3)];
                if (adds)
                {
                    plain.Insert(index, Value(Name()));
                    list.Insert(index, BytesOf(plain[index]));
                }
                else if (index < plain.Count)
                {
                    plain.RemoveAt(index);
                    list.RemoveRange(index, 1);
                }
            },
            list => Assert.Equal(Enumerable.Reverse(plain), list.Range(0, list.Count, isReversed: true).Select(TextOf)));
    }

    [Fact(DisplayName = "A list that loses long ranges keeps the rest, and gives its pages back")]
    [Trait("Category", "Long")]
    public void List_ranges()
    {
        List<string> plain = [];
        RunRanges<ElementList>(
            KeyType.List,
            list =>
            {
                plain.Add(Value(Name()));
                list.Insert(list.Count, BytesOf(plain[^1]));
            },
            (list, first, count) =>
            {
                plain.RemoveRange(first, count);
                list.RemoveRange(first, count);
            },
            list => Assert.True(plain.SequenceEqual(list.Range(0, list.Count).Select(TextOf))));
    }

    [Fact(DisplayName = "A sorted set that loses long ranges shows none of their members, and can take them again")]
    [Trait("Category", "Long")]
    public void Sorted_ranges()
    {
        Dictionary<string, double> plain = [];
        RunRanges<ScoredMembers>(
            KeyType.SortedSet,
            sorted =>
            {
                var member = $"{_random.Next(4)}{Name()}";
                Assert.Equal(plain.TryGetValue(member, out var old) ? old : null, sorted.ScoreOf(BytesOf(member)));
                if (_random.Next(4) == 0)
                    Assert.Equal(plain.Remove(member), sorted.Remove(BytesOf(member)));
                plain[member] = _random.Next(20);
                sorted.Put(BytesOf(member), plain[member]);
            },
            (sorted, first, count) =>
            {
                foreach (var removed in plain.OrderBy(pair => pair.Value).ThenBy(pair => pair.Key, StringComparer.Ordinal).ToList().Slice(first, count))
                    plain.Remove(removed.Key);
                sorted.RemoveRange(first, count);
            },
            sorted => Assert.Equal(plain, sorted.Scan(0, int.MaxValue).Members.ToDictionary(one => TextOf(one.Member), one => one.Score)));
    }

    [Fact(DisplayName = "A stream keeps its pending entries through trims and compaction")]
    [Trait("Category", "Long")]
    public void Stream_ranges()
    {
        List<StreamId> pending = [];
        RunRanges<StreamEntries>(
            KeyType.Stream,
            stream =>
            {
                var group = stream.Groups.Find([1]) ?? stream.Groups.Create([1], default);
                byte[] consumer = [(byte)_random.Next(3)];
                stream.Add(stream.LastId.Next, [[1], BytesOf(Value(Name()))]);
                pending.Add(stream.LastId);
                group.Put(new Consumer(consumer, 0, 0));
                group.Put(new PendingEntry(pending[_random.Next(pending.Count)], consumer, 0, 2));
                group.Put(new PendingEntry(stream.LastId, consumer, 0, 1));
            },
            (stream, first, count) =>
            {
                stream.RemoveFirst(count, long.MaxValue);
                pending.Slice(first, count).ForEach(id => Assert.True(stream.Groups.Find([1])!.Acknowledge(id)));
                pending.RemoveRange(first, count);
            },
            stream => Assert.Equal(pending, stream.Groups.All.SelectMany(group => group.PendingFrom(default)).Select(entry => entry.Id)));
    }

    [Fact(DisplayName = "A paged list that loses all but one element in one command is a valid tree of one node")]
    public void Trimmed()
    {
        var list = (ElementList)CollectionValue.Empty(KeyType.List);
        for (var number = 0; number < 2000; number++)
            list.Insert(number, BytesOf($"{number}"));
        Store(list);
        var stored = (ElementList)CollectionValue.Open(_stored, _section);

        stored.RemoveRange(1, 1999);

        stored.Verify();
        Assert.Equal(["0"], stored.Range(0, stored.Count).Select(TextOf));
    }

    [Fact(DisplayName = "A paged hash that loses all fields but one, each by its name, is a valid tree before it is stored again")]
    public void Emptied()
    {
        var hash = (FieldMap)CollectionValue.Empty(KeyType.Hash);
        for (var number = 0; number < 2000; number++)
            hash.Put(BytesOf($"{number}"), BytesOf("value"));
        Store(hash);
        var stored = (FieldMap)CollectionValue.Open(_stored, _section);

        for (var number = 1; number < 2000; number++)
            stored.Remove(BytesOf($"{number}"));

        stored.Verify();
        Assert.Equal(["0"], stored.All.Select(entry => TextOf(entry.Key)));
    }

    [Fact(DisplayName = "Pages keep their bytes, so that later releases can open them")]
    public void Pinned()
    {
        var sorted = (ScoredMembers)CollectionValue.Empty(KeyType.SortedSet);
        for (var number = 0; number < 1000; number++)
            sorted.Put(BytesOf($"member {number}"), number - 500.5);

        var (stored, data) = sorted.Encode();

        Assert.Equal((19, "479839BFF5D3023E"), (stored, Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(data.Span))[..16]));
    }

    [Fact(DisplayName = "Damaged pages are read, or refused as damaged, and nothing else")]
    public void Damaged()
    {
        var list = (ElementList)CollectionValue.Empty(KeyType.List);
        for (var number = 0; number < 2000; number++)
            list.Insert(number, BytesOf($"{number}"));
        var (stored, data) = list.Encode();

        var outcomes = Enumerable.Range(0, 1000).Select(_ => Record.Exception(() =>
        {
            var damaged = data.ToArray();
            damaged[(_random.Next(damaged.Length / PagedTree.PageBytes) * PagedTree.PageBytes) + _random.Next(40)] = (byte)_random.Next(256);
            var opened = (ElementList)CollectionValue.Open(stored, damaged);
            Assert.Equal(opened.Count, opened.Range(0, opened.Count).Count());
        }));

        Assert.Equal([typeof(WireFormatException)], outcomes.OfType<Exception>().Select(thrown => thrown.GetType()).Distinct());
    }

    private static byte[] BytesOf(string text) => Encoding.ASCII.GetBytes(text);

    private static string TextOf(ReadOnlyMemory<byte> bytes) => Encoding.ASCII.GetString(bytes.Span);

    /// <summary>Long common beginnings make the inner nodes narrow, and so the tree deep.</summary>
    private string Name() => _random.Next(1500) is var number && number % 3 == 0 ? $"{new string('p', 900)}{number}" : $"{number}";

    private string Value(string name) => name + new string('v', _random.Next(50) == 0 ? _random.Next(20_000) : _random.Next(60));

    private void Run<T>(KeyType type, Action<T, bool> change, Action<T> check)
        where T : CollectionValue
    {
        _stored = (byte)type;
        var longest = 0;
        for (var round = 0; round < Rounds; round++)
        {
            var collection = (T)CollectionValue.Open(_stored, _section);
            var grows = round < Rounds / 3;
            for (var count = _random.Next(1, grows ? 20 : 60); count > 0; count--)
                change(collection, grows && _random.Next(5) > 0);
            if (round % RoundsPerCheck == 0 || collection.Count < 200)
                collection.Verify();
            Store(collection);
            CompactOneStep();
            longest = Math.Max(longest, _section.Length);
            if (round % 25 != 0)
                continue;
            CollectionValue.Open(_stored, _section).Verify();
            check((T)CollectionValue.Open(_stored, _section));
        }

        check((T)CollectionValue.Open(_stored, _section));
        Assert.InRange(longest, 50 * PagedTree.PageBytes, int.MaxValue);
        Assert.InRange(_section.Length, 0, longest / 4);
    }

    /// <returns>Whether there is more to do.</returns>
    private bool CompactOneStep()
    {
        var collection = CollectionValue.Open(_stored, _section);
        var goesOn = collection.CanPatch && (collection.NeedsCompaction || _cursor is not null);
        _cursor = goesOn ? collection.Compact(_cursor ?? default) : null;
        if (collection.Version > 0)
            Store(collection);
        return _cursor is not null;
    }

    /// <summary>Adds a burst of elements or removes a long range in each round, with one step of compaction between them.</summary>
    private void RunRanges<T>(KeyType type, Action<T> add, Action<T, int, int> remove, Action<T> check)
        where T : CollectionValue
    {
        _stored = (byte)type;
        for (var round = 0; round <= 40; round++)
        {
            var collection = (T)CollectionValue.Open(_stored, _section);
            collection.Verify();
            check(collection);
            for (var added = round % 8 == 7 ? 5000 : _random.Next(300); added > 0; added--)
                add(collection);
            var count = round == 40 ? collection.Count * 9 / 10 : _random.Next(collection.Count / 2);
            remove(collection, _random.Next(collection.Count - count), count);
            Store(collection);
            CompactOneStep();
        }

        var steps = Enumerable.Range(0, 100).TakeWhile(_ => CompactOneStep()).Count();
        var compacted = (T)CollectionValue.Open(_stored, _section);
        compacted.Verify();
        check(compacted);
        Assert.InRange(steps, 0, 99);
        Assert.InRange(_section.Length, 1, (2 * compacted.ToImage().Size) + (32 * PagedTree.PageBytes));
    }

    private void Store(CollectionValue collection)
    {
        collection.RebuildIfSparse(long.MaxValue);
        if (!collection.CanPatch)
        {
            (_stored, var data) = collection.Encode();
            _section = data.ToArray();
            return;
        }

        foreach (var (offset, data) in collection.ToPatch())
        {
            Array.Resize(ref _section, Math.Max(_section.Length, (int)offset + data.Length));
            data.CopyTo(_section.AsMemory((int)offset));
        }

        Array.Resize(ref _section, (int)Math.Min(_section.Length, collection.Size));
        Assert.Equal(collection.Size, _section.Length);
    }
}
