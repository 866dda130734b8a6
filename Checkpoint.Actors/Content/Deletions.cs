using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>The last sections that were deleted, for who was away: what is there tells by itself when it was changed, what is not there cannot.</summary>
internal sealed class Deletions
{
    private const int CountMax = 512;
    private const int IdBytesMax = 16 * 1024;

    /// <summary>An entry and the array of its id; less than what the deleted section cost.</summary>
    private const int OverheadBytes = 64;

    private readonly Queue<Entry> _last = new();
    private long _idBytes;

    /// <value>The position of the newest one that is forgotten: of what came after it all are here.</value>
    public long ForgottenTo { get; private set; }

    /// <value>Bytes of memory, to an upper bound.</value>
    public long Bytes => _idBytes + (_last.Count * OverheadBytes);

    /// <summary>The oldest first.</summary>
    public IEnumerable<MissedChange> Last => _last.Select(entry => new MissedChange(entry.Position, new(entry.Kind, entry.Id, 0, 0)));

    public void Add(long position, SectionChange change)
    {
        _last.Enqueue(new(position, change.Id, change.Kind));
        _idBytes += change.Id.Length;
        while (_last.Count > CountMax || _idBytes > IdBytesMax)
        {
            var forgotten = _last.Dequeue();
            _idBytes -= forgotten.Id.Length;
            ForgottenTo = forgotten.Position;
        }
    }

    private readonly record struct Entry(long Position, SectionId Id, SectionChangeKind Kind);
}
