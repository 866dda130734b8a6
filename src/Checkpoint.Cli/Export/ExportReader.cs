using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Checkpoint.Cli.Export;

/// <summary>Reads an export file, one record at a time. Only who has come to the end knows that it is whole.</summary>
/// <param name="file">From its beginning on; it may be a pipe, and gzipped.</param>
/// <param name="copy">Gets every byte that is read.</param>
public sealed class ExportReader(Stream file, Stream? copy = null) : IDisposable
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private Stream? _unpacked;
    private long _position;

    /// <summary>Whether the file begins as an export in a format that this release does not know.</summary>
    /// <param name="file">At its beginning, before and afterwards.</param>
    public static bool IsOfLaterRelease(Stream file)
    {
        using var reader = new ExportReader(file);
        var head = reader.TakeAtMost(ExportFormat.Magic.Length + sizeof(ushort)).Span;
        var isWhole = head.Length == ExportFormat.Magic.Length + sizeof(ushort);
        file.Position = 0;
        return isWhole && head.StartsWith(ExportFormat.Magic) && BinaryPrimitives.ReadUInt16LittleEndian(head[ExportFormat.Magic.Length..]) > ExportFormat.Version;
    }

    /// <exception cref="WireFormatException">Damaged, cut off or no export file; the message says which, as what follows "it".</exception>
    public IEnumerable<ExportRecord> Records()
    {
        if (!TakeAtMost(ExportFormat.Magic.Length).Span.SequenceEqual(ExportFormat.Magic))
            throw new WireFormatException("is not an export file");
        if (BinaryPrimitives.ReadUInt16LittleEndian(Take(sizeof(ushort)).Span) is (< ExportFormat.FirstVersion or > ExportFormat.Version) and var version)
            throw new WireFormatException($"has format {version}, and this command line reads {ExportFormat.FirstVersion} to {ExportFormat.Version}");
        while (true)
        {
            var head = Take(ExportFormat.HeadBytes);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(head.Span[1..]);
            if (head.Span[0] == ExportFormat.End)
            {
                End(length);
                yield break;
            }

            if (length > ExportFormat.RecordMaxBytes)
                throw new WireFormatException($"is damaged: a record of {length} bytes before byte {_position}");
            yield return Read(head.Span[0], Take((int)length));
        }
    }

    public void Dispose()
    {
        _hash.Dispose();
        _unpacked?.Dispose();
    }

    private static ExportRecord Read(byte kind, ReadOnlyMemory<byte> body)
    {
        try
        {
            return Parse(kind, body);
        }
        catch (WireFormatException fault)
        {
            throw new WireFormatException($"is damaged: {fault.Message}");
        }
    }

    private static ExportRecord Parse(byte kind, ReadOnlyMemory<byte> body)
    {
        var reader = new WireReader(body);
        ExportRecord record;
        switch (kind)
        {
            case ExportFormat.Checkpoint:
                record = new ExportRecord.Checkpoint(reader.Name(), reader.Attributes(), reader.I64());
                break;
            case ExportFormat.RaisedCheckpoint:
                record = new ExportRecord.Checkpoint(reader.Name(), reader.Attributes(), reader.I64()) { LimitsAtCreation = reader.Limits() };
                break;
            case ExportFormat.Section or ExportFormat.TaggedSection or ExportFormat.NewerSection or ExportFormat.Protocol9Section:
                var tag = kind == ExportFormat.Section ? default : SectionTag.Read(ref reader);
                record = new ExportRecord.Section(reader.Section(), reader.I64(), reader.Raw(reader.Remaining), tag);
                break;
            case ExportFormat.LargeSection:
                record = new ExportRecord.LargeSection(reader.I64());
                break;
            case ExportFormat.Piece:
                record = new ExportRecord.Piece(reader.Raw(reader.Remaining));
                break;
            case ExportFormat.Changed:
                var ids = new SectionId[reader.Count(sizeof(ushort))];
                for (var index = 0; index < ids.Length; index++)
                    ids[index] = reader.Section();
                record = new ExportRecord.Changed(ids);
                break;
            default:
                throw new WireFormatException($"a record of kind {kind}");
        }

        reader.End();
        return record;
    }

    private void End(uint length)
    {
        var expected = _hash.GetHashAndReset();
        if (length != expected.Length || !Take(expected.Length).Span.SequenceEqual(expected))
            throw new WireFormatException("is damaged: its checksum is another");
        if (!TakeAtMost(1).IsEmpty)
            throw new WireFormatException("is damaged: something follows its end");
    }

    private ReadOnlyMemory<byte> Take(int length) =>
        TakeAtMost(length) is var bytes && bytes.Length == length ? bytes : throw new WireFormatException($"is cut off: it ends at byte {_position}");

    private ReadOnlyMemory<byte> TakeAtMost(int length)
    {
        var buffer = new byte[length];
        var bytes = buffer.AsMemory(0, Fill(buffer));
        _position += bytes.Length;
        _hash.AppendData(bytes.Span);
        copy?.Write(bytes.Span);
        return bytes;
    }

    private int Fill(byte[] buffer)
    {
        try
        {
            return (_unpacked ??= Unpacked.Of(file)).ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        }
        catch (InvalidDataException)
        {
            throw new WireFormatException($"is damaged: gzip cannot unpack it after byte {_position}");
        }
    }
}
