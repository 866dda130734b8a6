namespace Checkpoint.Trials.Carrier;

/// <summary>
/// Judges one checkpoint by its active's writes, and the standby's copy by the checkpoint. Both are maps from a call to its version.
/// A kill of the active's host may lose one unbroken run of writes, which ends at the kill.
/// </summary>
public sealed class CallJudge
{
    /// <summary>The versions that a section had only through lost writes. The copy may keep one until the section changes again.</summary>
    private readonly Dictionary<long, List<long>> _lostVersions = [];

    private IReadOnlyDictionary<long, long> _checkpoint = new Dictionary<long, long>();
    private ILookup<long, CallWrite> _writes = Array.Empty<CallWrite>().ToLookup(write => write.Call);

    /// <summary>The most writes that the kill before the last judgment can have lost.</summary>
    public long LostAtMost { get; private set; }

    /// <param name="writes">All since the last judgment, in their order.</param>
    /// <param name="killed">The time by which the active's host was dead, if it was killed.</param>
    /// <returns>One line for each section that the writes do not explain.</returns>
    public IReadOnlyList<string> JudgeCheckpoint(IReadOnlyList<CallWrite> writes, IReadOnlyDictionary<long, long> found, long? killed)
    {
        _writes = writes.ToLookup(write => write.Call);
        var loss = killed is { } time ? LongestLoss(writes, found, time) : default;
        var calls = _checkpoint.Keys.Union(found.Keys).Union(writes.Select(write => write.Call));
        List<string> faults = [.. calls.Select(call => FaultOf(call, found, loss)).OfType<string>()];
        foreach (var call in _writes)
            NoteLostVersions(call.Key, loss);
        LostAtMost = loss.Count;
        _checkpoint = found;
        return faults;
    }

    /// <returns>One line for each section in which the copy differs from the checkpoint, unless a lost write explains it.</returns>
    public IReadOnlyList<string> JudgeCopy(IReadOnlyDictionary<long, long> copy) =>
    [
        .. from call in _checkpoint.Keys.Union(copy.Keys)
           let version = copy.GetValueOrDefault(call)
           let actual = _checkpoint.GetValueOrDefault(call)
           where (version, actual) is not (CallWrite.Absent, CallWrite.Empty) // A creation without data gets no callback.
           where version != actual && _lostVersions.GetValueOrDefault(call)?.Contains(version) != true
           select $"call {call} is {TextOf(version)} in the copy, and {TextOf(actual)} in the checkpoint",
    ];

    private static string TextOf(long version) => version switch
    {
        CallWrite.Absent => "absent",
        CallWrite.Damaged => "damaged",
        CallWrite.Empty => "empty",
        _ => $"at write {version}",
    };

    private static bool Applies(CallWrite write, long version) =>
        write.Step is CallStep.Begin or CallStep.Reserve || version != CallWrite.Absent;

    /// <summary>After a TIMEOUT, the active cannot tell whether it has deleted the section itself, and reports success.</summary>
    private static AisStatus StatusOf(CallWrite write, long version) =>
        Applies(write, version) || write is { Step: CallStep.End, HasTimedOut: true } ? AisStatus.Ok : AisStatus.NotExist;

    /// <summary>A call that began and ended leaves no trace in the checkpoint, so several losses may explain it.</summary>
    private Loss LongestLoss(IReadOnlyList<CallWrite> writes, IReadOnlyDictionary<long, long> found, long killed)
    {
        // The last write that began before the kill was either acknowledged by the dying host, or retried afterwards.
        List<CallWrite> before = [.. writes.TakeWhile(write => write.Begun < killed)];
        Loss[] candidates = [LongestLossAmong(before, found), LongestLossAmong([.. before.SkipLast(1)], found)];
        return candidates.MaxBy(loss => loss.Count);
    }

    /// <summary>Begins with the loss of all these writes, and keeps one after the other until the checkpoint is explained.</summary>
    private Loss LongestLossAmong(List<CallWrite> writes, IReadOnlyDictionary<long, long> found)
    {
        if (writes.Count == 0)
            return default;
        var loss = new Loss(writes[0].Number, writes.Count);
        var unexplained = _writes.Select(call => call.Key).Where(call => FaultOf(call, found, loss) is not null).ToHashSet();
        foreach (var kept in writes.TakeWhile(_ => unexplained.Count > 0))
        {
            loss = new Loss(loss.First + 1, loss.Count - 1);
            if (FaultOf(kept.Call, found, loss) is null)
                unexplained.Remove(kept.Call);
            else
                unexplained.Add(kept.Call);
        }

        return loss;
    }

    private string? FaultOf(long call, IReadOnlyDictionary<long, long> found, Loss loss)
    {
        var version = _checkpoint.GetValueOrDefault(call);
        var atKilledHost = version;
        foreach (var write in _writes[call])
        {
            var before = loss.Has(write) ? atKilledHost : version;
            var expected = StatusOf(write, before);
            if (write.Status != expected)
                return $"{write} instead of {expected}";
            if (Applies(write, before))
                atKilledHost = write.Version;
            if (Applies(write, before) && !loss.Has(write))
                version = write.Version;
        }

        var actual = found.GetValueOrDefault(call);
        return actual == version ? null : $"call {call} is {TextOf(actual)}, but was acknowledged as {TextOf(version)}";
    }

    private void NoteLostVersions(long call, Loss loss)
    {
        var version = _checkpoint.GetValueOrDefault(call);
        foreach (var write in _writes[call])
        {
            if (!loss.Has(write) && Applies(write, version))
            {
                version = write.Version;
                _lostVersions.Remove(call);
            }
            else if ((loss.Has(write) && write.Status == AisStatus.Ok) || write.HasTimedOut)
            {
                _lostVersions.TryAdd(call, []);
                _lostVersions[call].Add(write.Version);
            }
        }
    }

    private readonly record struct Loss(long First, long Count)
    {
        public bool Has(CallWrite write) => write.Number >= First && write.Number < First + Count;
    }
}
