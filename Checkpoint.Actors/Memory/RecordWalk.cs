namespace Checkpoint.Actors.Memory;

/// <summary>Enumerates the records of a block that were live in one generation. The caller holds the block.</summary>
internal ref struct RecordWalk(Span<byte> block, int from, int to, uint generation)
{
    private readonly Span<byte> _block = block;
    private int _next = from;

    /// <summary>Where <see cref="Current"/> lies in the block.</summary>
    public int Offset { get; private set; }

    public readonly PageRecord Current => new(_block[Offset..]);

    public readonly RecordWalk GetEnumerator() => this;

    public bool MoveNext()
    {
        while (_next < to)
        {
            Offset = _next;
            var record = Current;
            _next += record.Size;
            if (Volatile.Read(ref record.EndedIn) is var ended && (ended == 0 || ended > generation))
                return true;
        }

        return false;
    }
}
