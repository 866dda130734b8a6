using System.Buffers.Binary;

namespace Checkpoint.Trials.Promises;

/// <summary>
/// S2 and S3. Is told the calls of the only writer of an asynchronous checkpoint, one after the other. Write n is one vector for two sections: it puts n into
/// the head of each, and a 1 into the nth byte behind it. So a read shows which writes are there, and which was done last.
/// <para>
/// A failover may take the last writes, and the writer goes on without knowing it: a gap alone is no fault. A write that ended in TIMEOUT may be done at any
/// later time, and has no place in the order.
/// </para>
/// </summary>
public sealed class PrefixJudge
{
    public const int HeadBytes = sizeof(int);

    private readonly Dictionary<int, AisStatus> _writes = [];
    private readonly HashSet<int> _lost = [];
    private readonly HashSet<int> _safe = [];
    private HashSet<int> _seen = [];
    private bool _isSynchronized;

    /// <summary>The number of the next write.</summary>
    public int Next => _writes.Count + 1;

    /// <summary>Acknowledged writes that were not there afterwards.</summary>
    public int Lost => _lost.Count;

    /// <summary>Writes that were there before and after a Synchronize, and so when it answered.</summary>
    public int Safe => _safe.Count;

    public static int OffsetOf(int write) => HeadBytes + write - 1;

    public void Wrote(AisStatus status) => _writes.Add(Next, status);

    /// <summary>Synchronize has answered OK.</summary>
    public void Synchronized() => _isSynchronized = true;

    /// <returns>What is wrong with this read of both sections, or null.</returns>
    public string? Read(byte[] one, byte[] other)
    {
        if (!one.SequenceEqual(other) || one.Length < HeadBytes || one.Skip(HeadBytes).Any(mark => mark > 1))
            return $"a mixture: {Convert.ToHexStringLower(one)} and {Convert.ToHexStringLower(other)}";
        var there = Enumerable.Range(1, one.Length - HeadBytes).Where(write => one[OffsetOf(write)] == 1).ToHashSet();
        var fault = Faults(there, BinaryPrimitives.ReadInt32LittleEndian(one)).FirstOrDefault();
        _lost.UnionWith(_writes.Keys.Where(IsAcknowledged).Except(there));
        if (_isSynchronized)
            _safe.UnionWith(_seen.Intersect(there).Where(IsAcknowledged));
        (_seen, _isSynchronized) = (there, false);
        return fault;
    }

    private IEnumerable<string> Faults(HashSet<int> there, int last)
    {
        foreach (var write in there.Where(write => !IsAcknowledged(write) && !IsUnknown(write)))
            yield return $"write {write} is there, which was refused or never made";
        foreach (var write in _safe.Except(there))
            yield return $"write {write} is lost, which Synchronize had confirmed";
        foreach (var write in _lost.Intersect(there))
            yield return $"write {write} was lost, and is back";
        var kept = _seen.Intersect(there).Where(IsAcknowledged).DefaultIfEmpty().Max();
        foreach (var write in _seen.Except(there).Where(write => write < kept && IsAcknowledged(write)))
            yield return $"write {write} is lost from the middle: {kept} has stayed";
        var newest = there.Where(IsAcknowledged).DefaultIfEmpty().Max();
        if (last != newest && !(IsUnknown(last) && there.Contains(last)))
            yield return $"write {last} was done last, and the newest that is there is {newest}";
    }

    private bool IsAcknowledged(int write) => _writes.TryGetValue(write, out var status) && status == AisStatus.Ok;

    private bool IsUnknown(int write) => _writes.TryGetValue(write, out var status) && status == AisStatus.Timeout;
}
