namespace Checkpoint.Actors.Memory;

/// <summary>
/// A block of native memory with a reference count. The last holder frees it. The finalizer frees one that was dropped without a release.
/// </summary>
internal sealed unsafe class ContentBlock
{
    private readonly ContentMemory _memory;
    private byte* _bytes;
    private int _capacity;
    private int _used;
    private int _holders = 1;

    public ContentBlock(ContentMemory memory, int capacity)
    {
        _memory = memory;
        _bytes = memory.Allocate(capacity);
        _capacity = capacity;
    }

    ~ContentBlock() => Free();

    /// <summary>Valid while the caller holds the block. Empty once it is freed.</summary>
    public Span<byte> Span => new(_bytes, _capacity);

    /// <summary>The number of bytes written, from the start of the block. Only the table's thread sets it.</summary>
    public int Used
    {
        get => _used;
        set
        {
            _memory.Count(value - _used);
            _used = value;
        }
    }

    /// <returns>False if it is freed already.</returns>
    public bool TryHold()
    {
        for (var holders = Volatile.Read(ref _holders); holders > 0; holders = Volatile.Read(ref _holders))
            if (Interlocked.CompareExchange(ref _holders, holders + 1, holders) == holders)
                return true;
        return false;
    }

    /// <summary>For a caller that holds it already.</summary>
    public ContentBlock Hold() => TryHold() ? this : throw new ObjectDisposedException(nameof(ContentBlock));

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Usage", "CA1816", Justification = "The last release is what disposes of it.")]
    public void Release()
    {
        if (Interlocked.Decrement(ref _holders) > 0)
            return;
        Free();
        GC.SuppressFinalize(this);
    }

    private void Free()
    {
        if (_bytes is null)
            return;
        var bytes = _bytes;
        var capacity = _capacity;
        _capacity = 0;
        _bytes = null;
        Used = 0;
        _memory.Free(bytes, capacity);
    }
}
