using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Stores;

/// <summary>A table and its store on rows in memory. The test takes the part of the <c>Saver</c>.</summary>
public sealed class ChangeRowTests
{
    private static readonly IncarnationState State = IncarnationState.Of(
        new(Guid.NewGuid()), "safCkpt=rows", new(CreationFlags.WriteAllReplicas, 0, AisTime.End, 100_000, 1 << 20, 32), new("", 0), 5);

    private static readonly StoreMetadata Metadata = new(Guid.NewGuid(), "node", 0, 0, false);

    private readonly ContentMemory _memory = new() { PartBytes = 4096, IsPoisoned = true };
    private readonly SimDisk _disk = new();
    private Random _random = new(0);
    private SectionTable _table;
    private ContentStore _store;
    private long _committed = -1;

    public ChangeRowTests()
    {
        _table = new(State.Attributes, 0, _memory);
        _store = new(_disk);
    }

    private List<long> ChangeKeys => [.. _disk.Rows.Keys.Where(key => StoreFormat.PlaceOf(key).Kind == RowKind.Changes)];

    [Theory(DisplayName = "D1: each commit loads as the table, through slices, splits, merges, transfers, restarts and failures")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [Trait("Category", "Long")]
    public void Follows_the_table(int seed)
    {
        _random = new(seed);
        for (var count = 0; count < 150; count++)
            ChangeAtRandom(grows: true);
        RestartFromSlices();
        var stored = "";
        List<(int Parts, int ChangeRows)> seen = [];
        for (var round = 0; round < 400; round++)
        {
            for (var count = _random.Next(12); count > 0; count--)
                ChangeAtRandom(grows: round % 200 < 100);
            if (_random.Next(50) == 0)
                Transfer();
            _disk.IsFull = round > 0 && _random.Next(10) == 0;
            Commit();

            stored = _disk.IsFull ? stored : DigestOf(_table);
            Assert.Equal(stored, LoadedDigest(partsMax: round % 3 == 0 ? 3 : int.MaxValue));
            seen.Add((_table.Records.Parts.Count, ChangeKeys.Count));
            if (_random.Next(50) == 0)
                Restart();
        }

        Assert.InRange(seen.Count(round => round.ChangeRows > 1), 150, 400);
        Assert.Contains(true, seen.Zip(seen.Skip(1), (earlier, later) => later.Parts < earlier.Parts));
    }

    [Fact(DisplayName = "D1: the same holds for many more seeds")]
    [Trait("Category", "Release")]
    public void Many_seeds() => Assert.All(Enumerable.Range(5, 100), seed => new ChangeRowTests().Follows_the_table(seed));

    [Fact(DisplayName = "D1: sections whose ids have the same hash are changed and deleted one by one")]
    public void Equal_hashes()
    {
        var ids = Enumerable.Range(0, 200_000).Select(number => new SectionId($"id{number}"))
            .GroupBy(id => new RecordKey(id.Bytes.Span).Hash).First(group => group.Count() == 2).ToList();
        Fill(10);
        ContentOp[] changes = [Set(ids[0], 600), Set(ids[1], 20), new ContentOp.Write([new(ids[0], 500, Bytes(9))]), new ContentOp.DeleteSection(ids[1])];
        foreach (var change in changes)
        {
            Apply(change);
            Commit();
            Assert.Equal(DigestOf(_table), LoadedDigest());
        }
    }

    [Fact(DisplayName = "D3: a missing, stale or damaged row of any kind is detected")]
    public void Damage()
    {
        Fill(100);
        Overwrite(commits: 6, sections: 100);
        var earlier = new SortedDictionary<long, byte[]>(_disk.Rows);
        Overwrite(commits: 30, sections: 100);
        var sound = _disk.Rows;
        Assert.NotEmpty(ChangeKeys);
        Assert.NotEmpty(earlier.Keys.Except(sound.Keys));

        foreach (var (key, value) in sound)
        {
            ExpectDetected(rows => rows.Remove(key));
            ExpectDetected(rows => rows[key] = [.. value[..^9], (byte)~value[^9], .. value[^8..]]);
        }

        foreach (var (key, value) in earlier.Except(sound))
            ExpectDetected(rows => rows[key] = value);

        void ExpectDetected(Action<SortedDictionary<long, byte[]>> harm)
        {
            _disk.Rows = new(sound);
            harm(_disk.Rows);
            Assert.Throws<StoreDamagedException>(() => LoadedDigest());
        }
    }

    [Fact(DisplayName = "Under steady overwrites the rows take less than twice the content, and rewriting the oldest parts ends all change rows")]
    public void Bounded()
    {
        Fill(500);
        var content = _disk.Rows.Values.Sum(value => value.Length);
        for (var commit = 0; commit < 300; commit++)
        {
            Overwrite(commits: 1, sections: 500);
            Assert.InRange(_disk.Rows.Values.Sum(value => value.Length), content, 1.8 * content);
        }

        for (var step = 0; step < 3; step++)
            _table.Records.MarkWhole(Commit()?.Oldest ?? []);

        Assert.Empty(ChangeKeys);
        Assert.Equal(DigestOf(_table), LoadedDigest());
    }

    [Theory(DisplayName = "The first commit after a restart writes only the parts that differ, and later ones merge the change rows")]
    [InlineData(false)]
    [InlineData(true)]
    public void Restarted(bool isTransferred)
    {
        Fill(500);
        Overwrite(commits: 20, sections: 500);
        Restart();
        Apply(Set("7", 200));
        if (isTransferred)
            Transfer();
        var before = _disk.Rows.ToList();

        Commit();

        Assert.Single(_disk.Rows.Except(before), row => row.Key != StoreFormat.HeaderKey && StoreFormat.PlaceOf(row.Key).Kind == RowKind.WholePart);
        Assert.Equal(DigestOf(_table), LoadedDigest());
        for (var step = 0; step < 3; step++)
            _table.Records.MarkWhole(Commit()?.Oldest ?? []);
        Assert.Empty(ChangeKeys);
    }

    [Fact(DisplayName = "D1: change rows apply in their order when their keys go round the circle")]
    public void Keys_wrap()
    {
        var transaction = new StoreTransaction(_disk);
        var empty = new CheckpointDelta(State, 0, 1, []);
        _disk.Commit(1, () =>
        {
            new CheckpointRows(1, firstChangeRow: StoreFormat.ChangeRowsMax - 3).Write(transaction, empty, 0);
            var header = new WireWriter();
            StoreFormat.Write(header, new StoreHeader(Metadata, Guid.Empty, 1, transaction.Sum, StoreFormat.Version));
            transaction.Replace(StoreFormat.HeaderKey, 0, header);
        });
        Restart();
        Fill(100);

        Overwrite(commits: 6, sections: 2);

        Assert.Equal(StoreFormat.ChangeRowsMax - 1, ChangeKeys[^1] - ChangeKeys[0]);
        Assert.Equal(DigestOf(_table), LoadedDigest());
    }

    [Fact(DisplayName = "D1: a store of format 1 gets format 5 with its first commit, which deletes the slices of each written part")]
    public void Slices()
    {
        Fill(500);
        RestartFromSlices();
        _disk.IsFull = true;
        Commit();
        Assert.Equal((1, DigestOf(_table)), (_disk.Rows[StoreFormat.HeaderKey][0], LoadedDigest()));

        _disk.IsFull = false;
        Commit();

        Assert.Equal((5, DigestOf(_table)), (_disk.Rows[StoreFormat.HeaderKey][0], LoadedDigest()));
        Assert.DoesNotContain(_disk.Rows.Keys, key => StoreFormat.PlaceOf(key).Kind == RowKind.Slice);
    }

    [Theory(DisplayName = "A deleted checkpoint leaves no row, also if the host restarts meanwhile")]
    [InlineData(false)]
    [InlineData(true)]
    public void Deleted(bool restarts)
    {
        Fill(1000);
        Overwrite(commits: 20, sections: 1000);

        _store.Commit(new(Metadata, Guid.Empty, [], [State.Incarnation]));
        if (restarts)
        {
            _store = new(_disk);
            Assert.Empty(_store.Load(_memory)!.Checkpoints);
        }

        Assert.InRange(Enumerable.Range(0, 9).Count(_ => _store.Reclaim()), 2, 4);
        Assert.Equal([StoreFormat.HeaderKey], _disk.Rows.Keys);
    }

    private static string DigestOf(SectionTable table) =>
        $"{table.Sequence} {table.Records.Count} {table.FootprintBytes} {table.NextExpiration} {SimChecker.Bytes(table).GetHashCode()}";

    private string LoadedDigest(int partsMax = int.MaxValue)
    {
        var table = new ContentStore(_disk).Load(new() { PartsMax = partsMax, IsPoisoned = true })!.Checkpoints.Single().Table;
        var digest = DigestOf(table);
        table.Release();
        return digest;
    }

    private byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        _random.NextBytes(bytes);
        return bytes;
    }

    private ContentOp.Set Set(SectionId id, int length) => new(id, Bytes(length), AisTime.End);

    private void Fill(int sections)
    {
        for (var number = 0; number < sections; number++)
            Apply(Set($"{number}", 200));
        Commit();
    }

    private void Overwrite(int commits, int sections)
    {
        for (var commit = 0; commit < commits; commit++)
        {
            for (var count = 0; count < 5; count++)
                Apply(Set($"{_random.Next(sections)}", 200));
            Commit();
        }
    }

    /// <summary>A few sections are changed often, and grow beyond a page.</summary>
    private void ChangeAtRandom(bool grows)
    {
        var isLong = _random.Next(4) == 0;
        var id = new SectionId($"{_random.Next(isLong ? 3 : 100)}");
        var most = isLong && grows ? 40_000 : 700;
        Apply(_random.Next(grows ? 10 : 30) switch
        {
            < 3 => Set(id, _random.Next(most)),
            < 8 => new ContentOp.Write([new(id, _random.Next(most), Bytes(_random.Next(600)))]),
            8 => new ContentOp.SetExpiration(id, _random.Next()),
            _ => new ContentOp.DeleteSection(id),
        });
    }

    private void Apply(ContentOp change)
    {
        if (_table.Check(change, new(_table), () => 0).Concrete is { } concrete)
            _table.Apply(concrete, _table.Sequence + 1, _table.Sequence);
    }

    private void Transfer()
    {
        using var snapshot = _table.Snapshot();
        var builder = new TableBuilder(State.Attributes, _table.Sequence, _memory);
        while (snapshot.HasChunk(builder.Taken))
            builder.Take(snapshot.EncodeChunk(builder.Taken));
        Use(builder.Build());
    }

    private void Restart()
    {
        _store = new(_disk);
        Use(_store.Load(_memory)!.Checkpoints.Single().Table);
    }

    /// <summary>Replaces the rows with those that format 1 has for the table.</summary>
    private void RestartFromSlices()
    {
        var transaction = new StoreTransaction(_disk);
        var parts = _table.Records.Parts;
        _disk.Rows = [];
        _disk.Commit(1, () =>
        {
            Put(StoreFormat.KeyOf(1), row => StoreFormat.Write(row, new(State, _table.Sequence, parts.Count, []), 0, 0));
            foreach (var part in parts)
                for (var slice = 0; slice < 4; slice++)
                    Put(StoreFormat.KeyOf(1, part.Number, slice), row => WriteSlice(row, part, slice));
            Put(StoreFormat.HeaderKey, row => StoreFormat.Write(row, new StoreHeader(Metadata, Guid.Empty, 1, transaction.Sum, 1)));
        });
        Restart();

        void Put(long key, Action<WireWriter> write)
        {
            var row = new WireWriter();
            write(row);
            transaction.Replace(key, 0, row);
        }

        static void WriteSlice(WireWriter row, TablePart part, int slice)
        {
            foreach (var record in part.Records)
                if (record.Hash >> 30 == slice)
                    record.WriteTo(row);
        }
    }

    private void Use(SectionTable table)
    {
        _table = table;
        _committed = -1;
        table.Records.MarkChangedAfter(_committed);
    }

    private PartRewrites? Commit()
    {
        var records = _table.Records;
        var parts = records.TakeChanges(isForStore: true);
        var batch = new WriteBatch(Metadata, Guid.Empty, [new(State, _table.Sequence, records.Parts.Count, parts)], []);
        if (_disk.IsFull)
        {
            Assert.Throws<IOException>(() => _store.Commit(batch));
            records.MarkChangedAfter(_committed);
            return null;
        }

        var rewrites = _store.Commit(batch).Values.SingleOrDefault();
        _store.Verify();
        _committed = _table.Sequence;
        records.MarkWhole(rewrites?.Due ?? []);
        return rewrites;
    }
}
