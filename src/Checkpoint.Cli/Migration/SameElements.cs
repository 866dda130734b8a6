using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>Compares two collections by what clients can read of them. Equal ones can have different pages.</summary>
internal static class SameElements
{
    public static bool In(CollectionValue one, CollectionValue other) => one.Count == other.Count && (one, other) switch
    {
        (FieldMap left, FieldMap right) => left.All.All(entry => right.Get(entry.Key) is { } value && AreSame(entry.Value, value)),
        (ElementList left, ElementList right) => AreAll(left.Range(0, left.Count), right.Range(0, left.Count), AreSame),
        (ScoredMembers left, ScoredMembers right) => AreAll(left.Range(0, left.Count), right.Range(0, left.Count), AreSame),
        (StreamEntries left, StreamEntries right) => left.Counters == right.Counters
            && AreAll(left.Range(0, left.Count), right.Range(0, left.Count), AreSame)
            && AreAll(left.Groups.All, right.Groups.All, AreSame),
        _ => false,
    };

    private static bool AreAll<T>(IEnumerable<T> left, IEnumerable<T> right, Func<T, T, bool> areSame) =>
        left.SequenceEqual(right, EqualityComparer<T>.Create((one, other) => areSame(one!, other!)));

    private static bool AreSame(ReadOnlyMemory<byte> left, ReadOnlyMemory<byte> right) => left.Span.SequenceEqual(right.Span);

    private static bool AreSame(ScoredMember left, ScoredMember right) => left.Score == right.Score && AreSame(left.Member, right.Member);

    private static bool AreSame(StreamEntry left, StreamEntry right) => left.Id == right.Id && AreAll(left.Fields, right.Fields, AreSame);

    /// <summary>The times of consumers and deliveries do not count, because Redis tells only how long ago they were.</summary>
    private static bool AreSame(ConsumerGroup left, ConsumerGroup right) =>
        AreSame(left.Name, right.Name)
        && left.Position == right.Position
        && AreAll(left.Consumers, right.Consumers, (one, other) => AreSame(one.Name, other.Name))
        && AreAll(left.PendingFrom(default), right.PendingFrom(default), AreSame);

    private static bool AreSame(PendingEntry left, PendingEntry right) =>
        left.Id == right.Id && left.Deliveries == right.Deliveries && AreSame(left.Consumer, right.Consumer);
}
