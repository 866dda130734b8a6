using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Checkpoint.Protocol;

/// <summary>Writes an export. One without its <see cref="Finish"/> is refused by every reader.</summary>
internal sealed class ExportWriter : IDisposable
{
    private const int BufferBytes = 256 * 1024;

    private readonly Stream _stream;
    private readonly WireWriter _buffer = new(BufferBytes);
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly WireWriter _body = new();

    /// <param name="output">Stays open.</param>
    public ExportWriter(Stream output)
    {
        _stream = output;
        _buffer.Raw(ExportFormat.Magic);
        _buffer.U16(ExportFormat.Version);
    }

    /// <summary>Is told what is written.</summary>
    public IExportProgress? Progress { get; init; }

    public void Checkpoint(CheckpointName name, CreationAttributes attributes, long retention) =>
        Checkpoint(name, attributes, retention, limitsAtCreation: null);

    internal void Checkpoint(CheckpointName name, CreationAttributes attributes, long retention, LimitSet? limitsAtCreation)
    {
        _body.Name(name);
        _body.Attributes(attributes);
        _body.I64(retention);
        if (limitsAtCreation is not null)
            _body.Limits(limitsAtCreation);
        Record(limitsAtCreation is null ? ExportFormat.Checkpoint : ExportFormat.RaisedCheckpoint, default);
        Progress?.BeginCheckpoint();
    }

    public void Section(SectionId id, long expirationTime, ReadOnlySpan<byte> data, SectionTag tag = default)
    {
        if (!tag.IsNone)
            tag.Write(_body);
        _body.Section(id);
        _body.I64(expirationTime);
        Record(tag.IsNone ? ExportFormat.Section : ExportFormat.TaggedSection, data);
        Progress?.AddSection(data.Length);
    }

    /// <summary>Announces the size of a section above 64 MiB, whose bytes follow in pieces.</summary>
    public void LargeSection(long size)
    {
        _body.I64(size);
        Record(ExportFormat.LargeSection, default);
    }

    public void Piece(ReadOnlySpan<byte> data)
    {
        Record(ExportFormat.Piece, data);
        Progress?.AddBytes(data.Length);
    }

    /// <summary>Writes the checksum, and all that is buffered.</summary>
    public void Finish()
    {
        PutHead(ExportFormat.End, SHA256.HashSizeInBytes);
        Flush();
        _stream.Write(_hash.GetHashAndReset());
        _stream.Flush();
    }

    public void Dispose() => _hash.Dispose();

    private void Record(byte kind, ReadOnlySpan<byte> data)
    {
        PutHead(kind, _body.Length + data.Length);
        PutBody();
        Put(data);
    }

    private void PutHead(byte kind, int length)
    {
        Span<byte> head = stackalloc byte[ExportFormat.HeadBytes];
        head[0] = kind;
        BinaryPrimitives.WriteInt32LittleEndian(head[1..], length);
        Put(head);
    }

    private void PutBody()
    {
        Put(_body.Written.Span);
        _body.Clear();
    }

    /// <summary>Buffers before the hash too: each call of it crosses into native code.</summary>
    private void Put(ReadOnlySpan<byte> bytes)
    {
        if (_buffer.Length + bytes.Length > BufferBytes)
            Flush();
        if (bytes.Length > BufferBytes)
            Write(bytes);
        else
            _buffer.Raw(bytes);
    }

    private void Flush()
    {
        Write(_buffer.Written.Span);
        _buffer.Clear();
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        _hash.AppendData(bytes);
        _stream.Write(bytes);
    }
}
