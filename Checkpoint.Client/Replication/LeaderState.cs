using System.Collections;
using Checkpoint.Client.Following;

namespace Checkpoint.Client;

/// <summary>
/// The replicated state as its leader has it during one term. Reads come from this program's memory, and show each write at once. The task
/// of a write ends when the hosts have it and all earlier ones. If the hosts refuse a write, or its outcome is unknown, the term ends and
/// no later write is applied. Thread-safe.
/// </summary>
/// <typeparam name="T">What each section holds.</typeparam>
public sealed class LeaderState<T> : IEnumerable<KeyValuePair<SectionId, T>>
    where T : class
{
    private readonly TermWriter _writer;
    private readonly SectionCodec<T> _codec;

    internal LeaderState(LeaderTerm term, TermWriter writer, SectionCodec<T> codec) => (Term, _writer, _codec) = (term, writer, codec);

    /// <summary>The term, for writes to other checkpoints and systems.</summary>
    public LeaderTerm Term { get; }

    /// <summary>The number of sections.</summary>
    public int Count => _writer.Count;

    /// <summary>The object in a section, decoded anew; null if there is no such section, or it is empty.</summary>
    public T? Get(SectionId id) => _codec.DecodeIfAny(id, _writer.Find(id));

    /// <summary>Creates or overwrites a section.</summary>
    /// <param name="expiration">As in <see cref="ICheckpoint.SetAsync"/>.</param>
    /// <exception cref="CheckpointException">
    /// TIMEOUT if the write was applied at most once. With any other status it was not applied. A write beyond a limit of the
    /// checkpoint throws at the call, and the term goes on.
    /// </exception>
    public Task SetAsync(SectionId id, T value, SectionExpiration expiration = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return _writer.Write([WriteOf(id, value) with { Expiration = expiration }]);
    }

    /// <summary>Deletes a section if it exists.</summary>
    /// <inheritdoc cref="SetAsync" path="/exception"/>
    public Task DeleteAsync(SectionId id) => CommitAsync((id, null));

    /// <summary>Sets several sections together, and deletes those whose value is null. No successor finds only a part of that.</summary>
    /// <inheritdoc cref="SetAsync" path="/exception"/>
    public Task CommitAsync(params IEnumerable<(SectionId Id, T? Value)> changes) =>
        _writer.Write([.. changes.Select(change => WriteOf(change.Id, change.Value))]);

    /// <summary>Ends when the hosts have all writes so far. Await it before you tell anybody what <see cref="Get"/> has returned.</summary>
    /// <exception cref="CheckpointException">TIMEOUT if the term has ended. Each write was applied at most once.</exception>
    public Task SavedAsync() => _writer.SavedAsync();

    /// <summary>The sections at this call, without empty ones, in no order.</summary>
    public IEnumerator<KeyValuePair<SectionId, T>> GetEnumerator() => _codec.DecodeAll(_writer.Snapshot()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private SectionWrite WriteOf(SectionId id, T? value)
    {
        if (id.IsDefault)
            throw new ArgumentException("a section of replicated state needs an id", nameof(id));
        return value is null ? new(id, null) : new(id, _codec.Encode(value));
    }
}
