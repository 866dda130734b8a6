using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// One vector read: first every element is looked up in one state, and copied if it is short. Long ones are frozen then, and copied afterwards.
/// <code>
///   looking up --every element--> copying --every byte--> done          looking up --an element is wrong--> done (refused)
/// </code>
/// </summary>
/// <param name="pending">Null: the stable state. Else the head.</param>
/// <param name="withHead">A <see cref="SectionHead"/> of the section goes before its data; there is one element then.</param>
/// <param name="room">Where each buffer's bytes are reserved before any is copied; NO_MEMORY where there is none. Null: another host asks.</param>
internal sealed class SectionReader(
    SectionTable table, IReadOnlyList<ReadElement> elements, PendingSections? pending, Reservation? room = null, bool withHead = false) : IQuerySteps
{
    /// <summary>To freeze a page costs as much as to copy so many bytes.</summary>
    private const long FreezeWork = 512;

    private readonly Queue<(int Index, FrozenRange Range)> _long = new();
    private readonly ReadOnlyMemory<byte>[] _data = new ReadOnlyMemory<byte>[elements.Count];
    private QueryResult.Refused? _refused = elements.Count == 0 ? new(AisStatus.InvalidParam, "a vector of 0 elements") : null;
    private int _looked;
    private SectionOutline _last;

    /// <summary>Set for a lookup, which accepts absent sections. It gets the facts of each element, and goes before the data.</summary>
    public WireWriter? Facts { get; init; }

    /// <summary>Set for a follower's lookup. It gets the last update of each element, and goes after the data.</summary>
    public WireWriter? LastUpdates { get; init; }

    public bool NeedsTable => _refused is null && _looked < elements.Count;

    /// <summary>Bytes of all that was found so far.</summary>
    public long Bytes { get; private set; }

    public ReadResult Read => _refused is { } no ? new(no.Status, [], no.Reason, no.ErroneousIndex) : new(AisStatus.Ok, _data);

    public QueryResult Result => (QueryResult?)_refused ?? new QueryResult.Read(Buffers);

    private ReadOnlyMemory<byte>[] Buffers =>
        withHead ? [HeadOf(_last), .. _data]
        : Facts is null ? _data
        : LastUpdates is null ? [Facts.Written, .. _data]
        : [Facts.Written, .. _data, LastUpdates.Written];

    /// <summary>Elements, for about so much work (<see cref="ContentWork"/>).</summary>
    /// <returns>The work that is left.</returns>
    public long LookUp(long work)
    {
        while (work > 0 && NeedsTable)
            work -= ContentWork.PerElement + Look(_looked);
        return work;
    }

    public bool Step(long work)
    {
        work = LookUp(work);
        while (work > 0 && _long.TryPeek(out var next))
        {
            work -= next.Range.CopyNext();
            if (next.Range.IsCopied)
                _data[_long.Dequeue().Index] = next.Range.Bytes;
        }

        return !NeedsTable && _long.Count == 0;
    }

    public void Dispose()
    {
        while (_long.TryDequeue(out var next))
            next.Range.Dispose();
    }

    private static byte[] HeadOf(SectionOutline section) => new SectionHead(section.Sequence, section.ExpirationTime, section.LastUpdate).ToArray();

    /// <returns>The work that it took beyond that of any element.</returns>
    private long Look(int index)
    {
        var element = elements[index];
        var range = element.Range;
        var overlay = pending?.Overlay(element.Id);
        var stable = overlay is { IsReplaced: true } ? default : table.Find(element.Id.Bytes.Span);
        if (!element.IsWhole && range.Length > table.Attributes.MaxSectionSize)
            Refuse(AisStatus.InvalidParam, $"{range.Length} bytes are above max-section-size {table.Attributes.MaxSectionSize}", index);
        else if ((overlay is not null ? overlay.Outline : stable.Exists ? stable.Outline : null) is not { } section)
            OnAbsent(index);
        else if (section.IsCorrupted)
            Refuse(AisStatus.NotExist, ContentCheck.CorruptedReason(element.Id), index, RefusalCause.NamesSection);
        else if (range.Offset > (ulong)section.Size)
            Refuse(AisStatus.InvalidParam, $"offset {range.Offset} is beyond the section's {section.Size} bytes", index);
        else if (section.LengthIn(range) > ContentLimits.SectionSizeMaxBytes)
            Refuse(AisStatus.NoResources, ContentCheck.LargeReason(element.Id, section.Size), index, RefusalCause.NamesSection);
        else if (room?.TryReserve(section.LengthIn(range) + (withHead ? SectionHead.SizeBytes : 0)) == false)
            Refuse(AisStatus.NoMemory, room.Refused!, -1);
        else if (room is null && Bytes + section.LengthIn(range) > LinkCodec.UpdateMaxBytes)
            Refuse(AisStatus.NoMemory, $"the answer is longer than one message between hosts, which has at most {LinkCodec.UpdateMaxBytes} bytes", -1);
        else
        {
            _last = section;
            if (Facts is not null)
                section.Facts.Write(Facts);
            LastUpdates?.I64(section.LastUpdate);
            var length = (int)section.LengthIn(range);
            return Take(stable, (long)range.Offset, length, overlay?.Writes ?? []) + (ContentWork.OfId(element.Id) * (1 + SectionPages.CountOf(length)));
        }

        return 0;
    }

    private void OnAbsent(int index)
    {
        if (Facts is null)
        {
            Refuse(AisStatus.NotExist, $"section {elements[index].Id} does not exist", index, RefusalCause.NamesSection);
            return;
        }

        SectionFacts.Absent.Write(Facts);
        LastUpdates?.I64(0);
        _looked++;
    }

    private long Take(Section stable, long offset, int length, WriteElement[] writes)
    {
        Bytes += length;
        if (length > ContentLimits.PageSizeBytes)
        {
            _long.Enqueue((_looked++, new FrozenRange(stable, offset, length, writes)));
            return length / ContentLimits.PageSizeBytes * FreezeWork;
        }

        var bytes = length == 0 ? [] : new byte[length];
        if (stable.Exists)
            stable.CopyTo(offset, bytes);
        SectionPages.Cover(bytes, offset, writes);
        _data[_looked++] = bytes;
        return length / ContentWork.PerElement * ContentWork.PerElement;
    }

    private void Refuse(AisStatus status, string reason, int index, RefusalCause cause = RefusalCause.None)
    {
        _refused = new(status, reason, index) { Cause = cause };
        Dispose();
    }
}
