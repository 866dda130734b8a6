using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Checkpoint.Cli.Export;

/// <summary>Writes an export file. It has its name when it is whole and on the disk, and not before.</summary>
public sealed class ExportWriter : IDisposable
{
    /// <summary>Whoever reads it reads the checkpoints.</summary>
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path;
    private readonly string _partialPath;
    private readonly FileStream _stream;
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly WireWriter _body = new();
    private bool _isWhole;

    /// <exception cref="IOException">Or <see cref="UnauthorizedAccessException"/>: it cannot be made.</exception>
    public ExportWriter(string path)
    {
        _path = path;
        _partialPath = $"{path}.{Environment.ProcessId}.partial";
        File.Delete(_partialPath); // Whoever has made it could read what is written.
        _stream = new FileStream(_partialPath, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 256 * 1024,
            UnixCreateMode = OwnerOnly,
        });
        _body.U16(ExportFormat.Version);
        Put(ExportFormat.Magic);
        PutBody();
    }

    /// <summary>Is told what is written.</summary>
    public SectionProgress? Progress { get; init; }

    public void Checkpoint(CheckpointName name, CreationAttributes attributes, long retention)
    {
        _body.Name(name);
        _body.Attributes(attributes);
        _body.I64(retention);
        Record(ExportFormat.Checkpoint, default);
        Progress?.BeginCheckpoint();
    }

    public void Section(SectionId id, long expirationTime, ReadOnlySpan<byte> data)
    {
        _body.Section(id);
        _body.I64(expirationTime);
        Record(ExportFormat.Section, data);
        Progress?.AddSection(data.Length);
    }

    public void Changed(IReadOnlyCollection<SectionId> ids)
    {
        _body.I32(ids.Count);
        foreach (var id in ids)
            _body.Section(id);
        Record(ExportFormat.Changed, default);
    }

    /// <summary>Ends the file and gives it its name.</summary>
    /// <param name="replaces">Whether a file of that name may be there.</param>
    public void Finish(bool replaces)
    {
        PutHead(ExportFormat.End, SHA256.HashSizeInBytes);
        _stream.Write(_hash.GetHashAndReset());
        _stream.Flush(flushToDisk: true);
        File.Move(_partialPath, _path, replaces);
        _isWhole = true;
    }

    public void Dispose()
    {
        _hash.Dispose();
        try
        {
            _stream.Dispose();
        }
        finally
        {
            if (!_isWhole)
                File.Delete(_partialPath);
        }
    }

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

    private void Put(ReadOnlySpan<byte> bytes)
    {
        _hash.AppendData(bytes);
        _stream.Write(bytes);
    }
}
