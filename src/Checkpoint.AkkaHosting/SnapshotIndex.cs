using System.Globalization;
using System.Text;
using Akka.Persistence;

namespace Checkpoint.Client;

/// <summary>
/// The list of one actor's snapshots, as it was read: the section <c>index/ID</c>, with a line <c>SEQUENCE TICKS</c> for each, in ascending
/// order. Ticks are .NET's, in UTC.
/// </summary>
internal sealed class SnapshotIndex
{
    /// <summary>The line with this sequence number has <see cref="Writer"/>. An index that 0.9 has stored lacks it.</summary>
    private const long WriterLine = -1;

    private readonly SectionId _id;

    private SnapshotIndex(SectionId id, SectionPosition? position) => (_id, Position) = (id, position);

    /// <summary>Null if the actor has no index.</summary>
    public SectionPosition? Position { get; }

    public List<SnapshotMetadata> Entries { get; } = [];

    /// <summary>The <see cref="ActorIncarnation.Rank"/> of the latest incarnation that has saved, or 0.</summary>
    public long Writer { get; set; }

    public static SectionId IdOf(string persistenceId) => new($"index/{persistenceId}");

    public static async Task<SnapshotIndex> ReadAsync(ICheckpoint checkpoint, string persistenceId, CancellationToken cancel)
    {
        var id = IdOf(persistenceId);
        var found = await checkpoint.TryReadSectionAsync(id, cancel: cancel).ConfigureAwait(false);
        var index = new SnapshotIndex(id, found?.Position);
        var text = found is { } section ? Encoding.ASCII.GetString(section.Data.Span) : "";
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Split(' ') is not [var sequence, var ticks])
                throw new InvalidDataException($"Section {id} of {checkpoint.Name} is not an index of snapshots.");
            if (Number(sequence) == WriterLine)
                index.Writer = Number(ticks);
            else
                index.Entries.Add(new(persistenceId, Number(sequence), new DateTime(Number(ticks), DateTimeKind.Utc)));
        }

        return index;
    }

    /// <summary>A transaction that writes this index, unless another node has written since it was read.</summary>
    public CheckpointTransaction ToTransaction()
    {
        var transaction = new CheckpointTransaction().IfUnchanged(_id, Position);
        if (Entries is [])
            return transaction.Delete(_id);

        var lines = Entries.OrderBy(entry => entry.SequenceNr).Select(entry => Line(entry.SequenceNr, entry.Timestamp.Ticks));
        var writer = Writer > 0 ? Line(WriterLine, Writer) : "";
        return transaction.Set(_id, Encoding.ASCII.GetBytes(writer + string.Concat(lines)));
    }

    private static string Line(long sequence, long ticks) => string.Create(CultureInfo.InvariantCulture, $"{sequence} {ticks}\n");

    private static long Number(string digits) => long.Parse(digits, CultureInfo.InvariantCulture);
}
