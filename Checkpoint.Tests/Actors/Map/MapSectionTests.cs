using Checkpoint.Actors.Content;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Stale;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Map;

/// <summary>A table, the map's queue and its buckets, with the order of all steps chosen by a seed.</summary>
public sealed class MapSectionTests
{
    private static readonly IncarnationId Id = new(Guid.Parse("00000000-0000-0000-0000-000000000001"));
    private static readonly SectionId Wanted = new("wanted");

    private readonly HeldIncarnations _held = new();
    private readonly PendingBuckets _pending = new(new BucketPool(4096));
    private readonly Dictionary<int, Bucket> _buckets = [];
    private readonly SectionTable _table = new(
        new CreationAttributes(CreationFlags.WriteAllReplicas, 1 << 30, 0, 100, 1 << 20, 64), 0, new ContentMemory { PartBytes = 8192, IsPoisoned = true });

    public MapSectionTests() => _held.Add(Id);

    [Fact(DisplayName = "While parts split, merge and reach their buckets in any order, a section is read whole or not at all")]
    public void Whole_or_refused()
    {
        var random = new Random(1);
        var (whole, refused) = (0, 0);
        for (var round = 1; round <= 200; round++)
        {
            var expected = Enumerable.Repeat((byte)round, random.Next(2) * random.Next(100_000)).ToArray();
            Set(Wanted, expected);
            for (var filler = 0; filler < 40; filler++)
                Set(new($"filler {filler}"), new byte[round % 8 < 4 ? 0 : 5000]);
            Capture();
            Write(random.Next(3) == 0 ? int.MaxValue : random.Next(40));

            if (Read() is { } read)
            {
                Assert.Equal(expected, read);
                whole++;
            }
            else
            {
                refused++;
            }
        }

        Assert.True(whole > 50 && refused > 20, $"{whole} read, {refused} refused");
    }

    [Fact(DisplayName = "A later part that gossip has brought does not hide this host's own, which may never catch up")]
    public void Gossip_ahead()
    {
        Set(Wanted, [1]);
        Capture();
        Write(int.MaxValue);
        var (number, own) = _buckets.Single();

        _buckets[number] = own.Merge(Bucket.Empty(_held).With(Id, MapParts.Part(9, ("later", [9]))).Gossiped(_held));
        Assert.Equal([1], Read());

        Set(Wanted, [2]);
        Capture();
        Write(int.MaxValue);
        Assert.Equal([2], Read());
        Assert.Equal(9, _buckets[number].Parts[Id].Stamp);
    }

    private void Set(SectionId id, byte[] bytes) => _table.Apply(
        _table.Outline(id) is null ? new ContentOp.CreateSection(id, AisTime.End, bytes) : new ContentOp.Overwrite(id, bytes), _table.Sequence + 1, 0);

    private void Capture() => _pending.Take(new(Id, _table.Records.TakeChanges()) { PartCount = _table.Records.Parts.Count });

    private void Write(int buckets)
    {
        _pending.Flush(int.MaxValue);
        for (; buckets > 0 && _pending.TryTake(out var number, out var changes); buckets--)
        {
            _buckets[number] = _buckets.GetValueOrDefault(number, Bucket.Empty(_held)).With(changes);
            _pending.Written(number);
        }
    }

    /// <returns>Null if the buckets cannot tell.</returns>
    private byte[]? Read()
    {
        var located = _pending.Locate(new(Id, Wanted, Pages: 8));
        var section = new MapSection(Id, Wanted, located);
        foreach (var part in located.Parts)
            section.Add(part, _buckets.GetValueOrDefault(part.Bucket));
        if (!section.TryOutline(out var outline))
            return null;
        var bytes = new byte[Assert.NotNull(outline).Size];
        return section.TryCopy(bytes) ? bytes : null;
    }
}
