using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Content;

/// <summary>A table with its pending changes, driven as an orderer drives it: check, order, and later apply.</summary>
internal sealed class TableDriver
{
    private readonly Queue<(ContentOp Op, long Sequence, long Time)> _ordered = new();
    private readonly Random _random = new(7);
    private long _sequence;

    public TableDriver(CreationAttributes? attributes = null, ContentMemory? memory = null)
    {
        Table = new SectionTable(attributes ?? Attributes(), creationTime: 5, memory ?? new() { IsPoisoned = true });
        Pending = new PendingSections(Table);
    }

    public SectionTable Table { get; }

    public PendingSections Pending { get; }

    public long Time { get; set; } = 1000;

    public static CreationAttributes Attributes(uint maxSections = 8, ulong maxSectionSize = 100_000, ulong maxIdSize = 16) =>
        new(CreationFlags.WriteAllReplicas, 1024, 0, maxSections, maxSectionSize, maxIdSize);

    public static SectionId Id(string text) => new(text);

    public static byte[] Bytes(int count, byte value = 1) => Enumerable.Repeat(value, count).ToArray();

    /// <summary>Checks and, when it is let through, orders.</summary>
    public ContentResult Order(ContentOp op)
    {
        var (result, concrete, _) = Table.Check(op, Pending, () => (ulong)_random.NextInt64());
        if (concrete is null)
            return result;
        _ordered.Enqueue((concrete, ++_sequence, Time));
        Pending.Add(concrete, _sequence, Time);
        return result;
    }

    /// <summary>The oldest ordered change becomes stable.</summary>
    public IReadOnlyList<SectionChange> Apply()
    {
        var (op, sequence, time) = _ordered.Dequeue();
        var changes = Table.Apply(op, sequence, time);
        Pending.Remove(sequence);
        return changes;
    }

    /// <summary>The pages of a snapshot, as gossip would have them.</summary>
    public static string PagesOf(PartSnapshot part)
    {
        var writer = new WireWriter();
        Assert.True(part.TryWriteSorted(writer));
        return Convert.ToHexString(writer.Written.Span);
    }

    public void ApplyAll()
    {
        while (_ordered.Count > 0)
            Apply();
    }

    /// <summary>Orders and applies; the change must be let through.</summary>
    public IReadOnlyList<SectionChange> Do(ContentOp op)
    {
        Assert.Equal(AisStatus.Ok, Order(op).Status);
        ApplyAll();
        return [];
    }

    public AisStatus Status(ContentOp op) => Order(op).Status;

    public TableDriver Create(string id, int size = 0, byte value = 1, long expiration = AisTime.End)
    {
        Do(new ContentOp.CreateSection(Id(id), expiration, Bytes(size, value)));
        return this;
    }

    public byte[] ReadWhole(SectionId id) =>
        Table.Read([new(id, 0, ReadElement.Whole)]) is { Status: AisStatus.Ok } read
            ? read.Data[0].ToArray()
            : throw new InvalidOperationException($"{id} cannot be read");

    public static ContentOp.Write Write(params (SectionId Id, long Offset, byte[] Data)[] elements) =>
        new(elements.Select(element => new WriteElement(element.Id, element.Offset, element.Data)).ToList());
}
