using System.Buffers.Binary;
using System.IO.Hashing;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>
/// The updates that no other host has, until the store has committed them (docs/WIRE.md, "The redo log"). The files are never synced,
/// so they outlive the process, but a power cut may end each of them anywhere. One thread appends.
/// </summary>
public sealed class RedoLog(IRedoFiles files)
{
    /// <summary>This much is written at once, while the processor's cache still has it.</summary>
    private const int WriteBytes = 128 * 1024;

    /// <summary>A buffer that one large update has grown beyond this is not kept.</summary>
    private const int BufferBytesMax = 4 << 20;

    private WireWriter _buffer = new();

    /// <inheritdoc cref="IRedoFiles.Append"/>
    public void Append(IReadOnlyList<RedoBatch> batches)
    {
        _buffer.Clear();
        for (var index = 0; index < batches.Count; index++)
        {
            var batch = batches[index];
            foreach (var update in batch.Updates)
            {
                if (_buffer.Length >= WriteBytes)
                    Flush(batch.File);
                Write(_buffer, batch.Incarnation, update, batch.File);
            }

            if (index + 1 == batches.Count || batches[index + 1].File != batch.File)
                Flush(batch.File);
        }
    }

    /// <summary>Reads the records up to the first one that is incomplete or damaged.</summary>
    /// <returns>The bytes from that one on.</returns>
    internal long Read(long file, Action<IncarnationId, LogEntry> take)
    {
        using var stream = files.Read(file);
        var left = stream.Length;
        var head = new byte[sizeof(uint)];
        while (left >= head.Length)
        {
            stream.ReadExactly(head);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(head);
            if (length > Math.Min(left - head.Length, Array.MaxLength) - sizeof(ulong))
                break;
            var bytes = new byte[length + sizeof(ulong)];
            stream.ReadExactly(bytes);
            var body = bytes.AsMemory(0, (int)length);
            if (BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(body.Length)) != XxHash3.HashToUInt64(body.Span, file))
                break;
            var from = new WireReader(body);
            take(from.Incarnation(), LogEntryCodec.Read(ref from));
            left -= head.Length + bytes.Length;
        }

        return left;
    }

    private void Flush(long file)
    {
        var bytes = _buffer.Written;
        if (bytes.Length > BufferBytesMax)
            _buffer = new();
        files.Append(file, bytes.Span);
        _buffer.Clear();
    }

    private static void Write(WireWriter to, IncarnationId id, LogEntry update, long file)
    {
        var head = to.Length;
        to.U32(0);
        var start = to.Length;
        to.Incarnation(id);
        LogEntryCodec.Write(to, update);
        to.PatchU32(head, (uint)(to.Length - start));
        to.U64(XxHash3.HashToUInt64(to.Written.Span[start..], file));
    }
}
