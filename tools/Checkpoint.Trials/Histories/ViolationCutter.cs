namespace Checkpoint.Trials.Histories;

/// <summary>
/// Finds few calls of a history that show what is wrong with it. Only ends and observations are forgotten, which allows more: what is left is still wrong. Of
/// the changes those are shown that matter to the observations that are left.
/// </summary>
internal sealed class ViolationCutter(SectionGroup group)
{
    /// <summary>For each of the many searches. One that gives up decides nothing, and the calls stay.</summary>
    private const int TriesMax = 2_000_000;

    private readonly IReadOnlyList<Operation> _byReturn = [.. group.Operations.Where(operation => operation.Outcome != Outcome.Unknown).OrderBy(operation => operation.Return)];

    public IReadOnlyList<Operation> Cut()
    {
        var count = FirstWrongReturn();
        var last = _byReturn[count - 1];
        var changes = _byReturn.Take(count).Where(operation => !operation.IsObservation).ToList();
        var observations = Fewer(changes, [.. _byReturn.Take(count).Where(operation => operation.IsObservation)]);
        return [.. group.Operations.Where(operation => operation == last || observations.Contains(operation) || Matters(operation, observations, last))];
    }

    /// <summary>How many returns it takes until no order explains them.</summary>
    private int FirstWrongReturn()
    {
        var (fine, wrong) = (0, _byReturn.Count);
        while (wrong - fine > 1)
        {
            var middle = (fine + wrong) / 2;
            if (IsWrong(_byReturn.Take(middle)))
                wrong = middle;
            else
                fine = middle;
        }

        return wrong;
    }

    /// <summary>The last few mostly do; of these each is tried.</summary>
    private List<Operation> Fewer(List<Operation> changes, List<Operation> observations)
    {
        for (var count = 0; count < observations.Count; count = Math.Max(1, 2 * count))
        {
            if (!IsWrong(changes.Concat(observations.TakeLast(count))))
                continue;
            observations = [.. observations.TakeLast(count)];
            break;
        }

        foreach (var observation in observations.ToList())
        {
            var without = observations.Where(other => other != observation).ToList();
            if (IsWrong(changes.Concat(without)))
                observations = without;
        }

        return observations;
    }

    /// <summary>What had not returned yet has an unknown outcome; an observation has none then.</summary>
    private bool IsWrong(IEnumerable<Operation> kept)
    {
        var known = kept.ToHashSet();
        var operations = group.Operations.Where(operation => known.Contains(operation) || !operation.IsObservation).Select(operation => known.Contains(operation) ? operation : operation.AsUnknown());
        return new LinearizationSearch(group with { Operations = [.. operations] }, TriesMax).IsLinearizable() == false;
    }

    /// <summary>Changes of the same sections since the last one whose bytes were seen; if none was seen, since the section was created last.</summary>
    private bool Matters(Operation change, List<Operation> observations, Operation last)
    {
        var sections = observations.Append(last).SelectMany(operation => operation.Parts).Select(part => part.Section).ToHashSet();
        var ofThem = group.Operations.Where(other => !other.IsObservation && other.Call <= last.Return && other.Parts.Any(part => sections.Contains(part.Section))).ToList();
        var since = ofThem.LastOrDefault(other => observations.Any(read => IsSeen(other, read)))
            ?? ofThem.LastOrDefault(other => other.Kind == OperationKind.Create && other.Return < last.Call);
        return ofThem.Contains(change) && change.Return >= (since?.Call ?? 0);
    }

    private static bool IsSeen(Operation change, Operation read) =>
        change.Parts.Any(written => written.Data.Length > 0
            && read.Parts.Any(seen => read.Kind == OperationKind.Read && seen.Section == written.Section && seen.Data.AsSpan().IndexOf(written.Data) >= 0));
}
