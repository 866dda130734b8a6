using System.Buffers.Binary;
using System.Security.Cryptography;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Protocol;

/// <summary>Writes an export. One without its <see cref="Finish"/> is refused by every reader.</summary>
/// <remarks>
/// The version in the header must cover every record, because an older release takes a record that it does not know for damage, and
/// replaces such a file. The header comes first, so its version is an estimate. A file's header is corrected at the end. Any other
/// output with Redis keys gets the newest version that such keys can need in its cluster.
/// </remarks>
internal sealed class ExportWriter : IDisposable
{
    private const int BufferBytes = 256 * 1024;

    private readonly Stream _stream;
    private readonly WireWriter _buffer = new(BufferBytes);
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly WireWriter _body = new();

    /// <summary>That of the header; 0 until it is written.</summary>
    private ushort _version;
    private ushort _neededVersion;

    /// <param name="output">Stays open.</param>
    public ExportWriter(Stream output) => _stream = output;

    /// <summary>Chooses the format's version, so it must be set before the first record.</summary>
    public bool HasRedisKeys { get; set; }

    /// <inheritdoc cref="HasRedisKeys"/>
    public bool NeedsExportVersion3 { get; set; }

    /// <inheritdoc cref="HasRedisKeys"/>
    public bool HasRaisedLimits { get; set; }

    /// <summary>The cluster's host protocol. The oldest release that speaks it must be able to restore the file.</summary>
    public int Protocol { get; set; } = HostProtocol.Version;

    /// <summary>Reads and writes the bytes of the output, if that is a plain file.</summary>
    public Stream? Seekable { get; init; }

    /// <summary>What the user must know about the file, if anything.</summary>
    public string? Warning { get; private set; }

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
        var kind = tag.IsNone ? ExportFormat.Section : ExportFormat.TaggedSection;
        var isStream = RedisKeys.TypeOf(tag.Type) == KeyType.Stream;
        var protocol = RedisKeys.ProtocolOf(tag.Type, data);
        if (protocol >= ProtocolFor.Compaction)
            kind = ExportFormat.Protocol9Section;
        else if ((isStream && Protocol >= ProtocolFor.StreamExports) || protocol >= ProtocolFor.LargeCollections)
            kind = ExportFormat.NewerSection;
        else if (isStream)
            Warning = "the export has Redis streams: do not import it with release 0.5, which would make unreadable strings of them";
        Record(kind, data);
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

    public void Changed(IReadOnlyCollection<SectionId> ids)
    {
        _body.I32(ids.Count);
        foreach (var id in ids)
            _body.Section(id);
        Record(ExportFormat.Changed, default);
    }

    /// <summary>Writes the checksum, and all that is buffered.</summary>
    /// <exception cref="CheckpointException">The header's version is too old, and cannot be corrected.</exception>
    public void Finish()
    {
        PutHead(ExportFormat.End, SHA256.HashSizeInBytes);
        Flush();
        if (_neededVersion > _version)
            CorrectVersion();
        _stream.Write(_hash.GetHashAndReset());
        _stream.Flush();
    }

    public void Dispose() => _hash.Dispose();

    private void Record(byte kind, ReadOnlySpan<byte> data)
    {
        _neededVersion = Math.Max(_neededVersion, VersionOf(kind));
        PutHead(kind, _body.Length + data.Length);
        PutBody();
        Put(data);
    }

    private void PutHead(byte kind, int length)
    {
        if (_version == 0)
            PutHeader();
        Span<byte> head = stackalloc byte[ExportFormat.HeadBytes];
        head[0] = kind;
        BinaryPrimitives.WriteInt32LittleEndian(head[1..], length);
        Put(head);
    }

    private ushort VersionOf(byte kind) => kind switch
    {
        ExportFormat.RaisedCheckpoint or ExportFormat.Protocol9Section => ExportFormat.Version,
        ExportFormat.NewerSection or ExportFormat.LargeSection => ExportFormat.StreamVersion,
        ExportFormat.TaggedSection when Protocol >= ProtocolFor.RedisExports => ExportFormat.RedisVersion,
        _ => ExportFormat.FirstVersion,
    };

    private ushort EstimateVersion()
    {
        var mayHaveAnyKey = HasRedisKeys && Seekable is null;
        if (HasRaisedLimits || (mayHaveAnyKey && Protocol >= ProtocolFor.Compaction))
            return ExportFormat.Version;
        if (NeedsExportVersion3 || (mayHaveAnyKey && Protocol >= ProtocolFor.StreamExports))
            return ExportFormat.StreamVersion;
        return HasRedisKeys ? ExportFormat.RedisVersion : ExportFormat.FirstVersion;
    }

    private void PutHeader()
    {
        _version = EstimateVersion();
        _buffer.Raw(ExportFormat.Magic);
        _buffer.U16(_version);
    }

    /// <summary>The checksum covers the header, so all is read again.</summary>
    private void CorrectVersion()
    {
        var file = Seekable ?? throw new CheckpointException(
            AisStatus.TryAgain, "a checkpoint has got its first Redis key or a raised limit during the export, which needs a newer format");
        _stream.Flush();
        var buffer = new byte[BufferBytes];
        BinaryPrimitives.WriteUInt16LittleEndian(buffer, _neededVersion);
        file.Position = ExportFormat.Magic.Length;
        file.Write(buffer, 0, sizeof(ushort));
        file.Position = 0;
        _hash.GetHashAndReset();
        while (file.Read(buffer) is > 0 and var read)
            _hash.AppendData(buffer, 0, read);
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
