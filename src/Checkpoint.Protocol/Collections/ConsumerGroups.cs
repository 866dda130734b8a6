namespace Checkpoint.Protocol.Collections;

/// <summary>The consumer groups of one stream. Not thread-safe.</summary>
internal sealed class ConsumerGroups(StreamEntries stream, GroupRecords records)
{
    /// <summary>The limit for the name of a group or a consumer. Each pending entry repeats both names.</summary>
    public const int NameMaxBytes = 1024;

    private static readonly byte[] Positions = [.. default(StreamId).Encode(), 1];
    private static readonly byte[] Contents = [.. default(StreamId).Encode(), 2];

    public int Count => records.Count(Positions);

    /// <summary>The groups in the order of their names.</summary>
    public IEnumerable<ConsumerGroup> All => records.List(Positions, []).Select(entry => Open(entry.Key.ToArray()));

    public ConsumerGroup? Find(byte[] name) => records.Get([.. Positions, .. name]) is null ? null : Open(name);

    /// <summary>It creates the stream if that does not exist.</summary>
    public ConsumerGroup Create(byte[] name, GroupPosition position)
    {
        var group = Open(name);
        group.Position = position;
        stream.SetCounters(stream.Counters);
        stream.HasAdditions = true;
        return group;
    }

    private ConsumerGroup Open(byte[] name) => new(records, name, [.. Positions, .. name], [.. Contents, .. GroupRecords.Delimited(name)]);
}
