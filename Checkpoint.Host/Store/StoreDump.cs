using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Store;

/// <summary>
/// <c>checkpointd --dump-store</c>: the content of a stopped host's store, for <c>checkpoint export --store</c>, which has no SQLite. The
/// two programs are of one release. Each record is a u32 length, a <see cref="StoreDumpRecord"/>, and its fields.
/// </summary>
public static class StoreDump
{
    /// <returns>The error; null on success.</returns>
    public static string? Write(string directory, Stream output)
    {
        if (!File.Exists(Path.Combine(directory, StoreFile.Name)))
            return $"{directory} has no {StoreFile.Name}";
        try
        {
            using var opened = StoreDirectory.Read(directory, new ContentMemory());
            using var buffered = new BufferedStream(output, 256 * 1024);
            var record = new WireWriter();
            var linked = (opened.Contents?.Checkpoints ?? [])
                .Where(checkpoint => checkpoint.State.Incarnation != JournalCheckpoint.Id && !checkpoint.State.Unlinked);

            // A crash may leave two linked checkpoints of one name. The later one replaced the other.
            foreach (var sameName in linked.GroupBy(checkpoint => checkpoint.State.Name))
                Write(sameName.MaxBy(checkpoint => checkpoint.State.CreationTime)!, record, buffered);
            return null;
        }
        catch (StoreDamagedException e)
        {
            return $"the store in {directory} is damaged: {e.Message}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return $"the store in {directory} cannot be read: {e.Message}";
        }
    }

    private static void Write(StoredCheckpoint checkpoint, WireWriter record, Stream output)
    {
        Begin(record, StoreDumpRecord.Checkpoint);
        record.Name(checkpoint.State.Name);
        record.Attributes(checkpoint.State.Attributes);
        record.I64(checkpoint.State.RetentionDuration);
        record.I64(checkpoint.State.CreationTime);
        End(record, output);
        foreach (var id in checkpoint.Table.Ids())
        {
            var section = checkpoint.Table.Find(id.Bytes.Span);
            var kind = section.Outline.IsCorrupted ? StoreDumpRecord.Corrupted : section.Outline.Owner is null ? StoreDumpRecord.Section : StoreDumpRecord.Ephemeral;
            Begin(record, kind);
            if (kind == StoreDumpRecord.Section)
            {
                record.Section(id);
                record.I64(section.Outline.ExpirationTime);
                section.CopyTo(0, record.Space((int)section.Outline.Size));
            }

            End(record, output);
        }
    }

    private static void Begin(WireWriter record, StoreDumpRecord kind)
    {
        record.Clear();
        record.U32(0);
        record.U8((byte)kind);
    }

    private static void End(WireWriter record, Stream output)
    {
        record.PatchU32(0, (uint)(record.Length - sizeof(uint)));
        output.Write(record.Written.Span);
    }
}
