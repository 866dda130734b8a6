using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>The commands that make a collection in a Redis that does not have the key.</summary>
internal static class KeyCommands
{
    /// <param name="clockOffset">The milliseconds by which the clock of Redis is ahead.</param>
    public static IEnumerable<object[]> Of(byte[] key, CollectionValue collection, long clockOffset) => collection switch
    {
        FieldMap { Type: KeyType.Hash } hash => Batched("HSET", key, hash.All, entry => [entry.Key.ToArray(), entry.Value.ToArray()]),
        FieldMap set => Batched("SADD", key, set.All, entry => [entry.Key.ToArray()]),
        ScoredMembers sorted => Batched("ZADD", key, sorted.Range(0, sorted.Count), one => [one.Score, one.Member.ToArray()]),
        ElementList list => Batched("RPUSH", key, list.Range(0, list.Count), element => [element.ToArray()]),
        _ => OfStream(key, (StreamEntries)collection, clockOffset),
    };

    public static long BytesOf(object[] words) => words.OfType<byte[]>().Sum(word => (long)word.Length);

    private static IEnumerable<object[]> Batched<T>(string name, byte[] key, IEnumerable<T> elements, Func<T, object[]> wordsOf) =>
        KeyBatches.Of(elements.Select(wordsOf), BytesOf).Select(object[] (batch) => [name, key, .. batch.SelectMany(words => words)]);

    /// <summary>Redis makes only an existing entry pending, so a deleted one is added for that and then deleted again.</summary>
    private static IEnumerable<object[]> OfStream(byte[] key, StreamEntries stream, long clockOffset)
    {
        var groups = stream.Groups.All.ToList();
        var pendingIds = groups.SelectMany(group => group.PendingFrom(default)).Select(pending => pending.Id);
        var deleted = pendingIds.Where(id => stream.Find(id) is null).Distinct().ToList();

        // An empty stream also begins with an entry.
        if (stream.Count + deleted.Count == 0)
            deleted.Add(new(1));
        var entries = stream.Range(0, stream.Count).Concat(deleted.Select(id => new StreamEntry(id, [default, default])));
        foreach (var entry in entries.OrderBy(entry => entry.Id.Value))
            yield return ["XADD", key, entry.Id, .. entry.Fields.Select(field => field.ToArray())];
        foreach (var command in groups.SelectMany(group => OfGroup(key, group, clockOffset)))
            yield return command;

        // Unlike XDEL, a trim leaves no trace in the counters.
        foreach (var id in deleted.Where(id => stream.CountBefore(id) > 0))
            yield return ["XDEL", key, id];
        yield return ["XTRIM", key, "MAXLEN", stream.Count];
        var counters = stream.Counters;
        yield return ["XSETID", key, counters.LastId, "ENTRIESADDED", counters.Added, "MAXDELETEDID", counters.MaxDeletedId];
        foreach (var group in groups)
            yield return ["XGROUP", "SETID", key, group.Name, group.Position.LastId, "ENTRIESREAD", group.Position.EntriesRead ?? -1];
    }

    private static IEnumerable<object[]> OfGroup(byte[] key, ConsumerGroup group, long clockOffset)
    {
        yield return ["XGROUP", "CREATE", key, group.Name, 0];
        foreach (var consumer in group.Consumers)
            yield return ["XGROUP", "CREATECONSUMER", key, group.Name, consumer.Name];
        foreach (var entry in group.PendingFrom(default))
        {
            var time = entry.DeliveredAt + clockOffset;
            object[] options = ["TIME", time, "RETRYCOUNT", entry.Deliveries, "FORCE", "JUSTID"];
            yield return ["XCLAIM", key, group.Name, entry.Consumer, 0, entry.Id, .. options];
        }
    }
}
