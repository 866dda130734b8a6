using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>The newcomer's side of a fill: pieces of one state, taken in order.</summary>
internal sealed class FillTarget(long id, CreationAttributes attributes, long sequence, ContentMemory memory)
{
    private TableBuilder? _builder = new(attributes, sequence, memory);

    public long Id { get; } = id;

    /// <summary>Pieces.</summary>
    public int Taken { get; private set; }

    /// <summary>There is a table, or none is wanted any more.</summary>
    public bool IsComplete => _builder is null;

    public long BytesTaken => _builder?.BytesTaken ?? 0;

    /// <summary>The mark that the orderer has told so far: applied as soon as there is a table.</summary>
    public long Mark { get; set; }

    /// <summary>No more pieces are wanted.</summary>
    public void GiveUp()
    {
        _builder?.Release();
        _builder = null;
    }

    /// <returns>The table, when this was the last piece.</returns>
    /// <exception cref="WireFormatException">It is no piece of this state.</exception>
    public SectionTable? Take(int index, bool isLast, ReadOnlyMemory<byte> piece)
    {
        if (_builder is not { } builder || index != Taken)
            return null;
        builder.Take(piece);
        Taken++;
        if (!isLast)
            return null;
        var table = builder.Build();
        _builder = null;
        return table;
    }
}
