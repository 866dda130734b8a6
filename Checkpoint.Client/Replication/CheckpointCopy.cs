using System.Collections;

namespace Checkpoint.Client;

/// <summary>
/// A copy of a checkpoint in this program's memory, which follows each change. It follows the name, so it is reloaded if the checkpoint is
/// replaced, and empty while there is none. Thread-safe. Each read decodes the section anew, so a caller may change what it gets.
/// </summary>
/// <typeparam name="T">What each section holds.</typeparam>
public sealed class CheckpointCopy<T> : IEnumerable<KeyValuePair<SectionId, T>>, IAsyncDisposable
    where T : class
{
    private readonly SectionCopy _sections;
    private readonly SectionCodec<T> _codec;

    internal CheckpointCopy(SectionCopy sections, SectionCodec<T> codec)
    {
        (_sections, _codec) = (sections, codec);
        sections.OnChanged = id => Changed?.Invoke(this, id);
    }

    /// <summary>A section was created, changed or deleted. The copy waits for the handlers, so they must not wait for it.</summary>
    public event EventHandler<SectionId>? Changed;

    /// <summary>How long the copy has been behind. It is zero while the copy is current, and grows during an outage.</summary>
    public TimeSpan Lag => _sections.Lag;

    /// <summary>The number of sections.</summary>
    public int Count => _sections.Count;

    /// <summary>The object in a section; null if there is no such section, or it is empty.</summary>
    public T? Get(SectionId id) => _codec.DecodeIfAny(id, _sections.Find(id));

    /// <summary>Ends when the copy has every write that was acknowledged before this call. It waits through an outage.</summary>
    /// <exception cref="CheckpointException">BAD_HANDLE if the client is closed.</exception>
    public Task CatchUpAsync(CancellationToken cancel = default) => _sections.CatchUpAsync(cancel);

    /// <summary>The sections that the copy has at this call, without empty ones, in no order.</summary>
    public IEnumerator<KeyValuePair<SectionId, T>> GetEnumerator() => _codec.DecodeAll(_sections.Snapshot()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Stops following, and closes the copy's handle.</summary>
    public ValueTask DisposeAsync() => _sections.DisposeAsync();
}
