namespace Checkpoint.Trials.Histories;

/// <summary>
/// Decides whether the sections of one synchronous checkpoint behaved as if each call had happened at one moment between its beginning and its end.
/// </summary>
public static class HistoryChecker
{
    /// <summary>Some seconds, and some hundred MiB.</summary>
    public const int TriesMax = 20_000_000;

    /// <param name="history">Calls of the checkpoint since it was created, in any order.</param>
    /// <param name="triesMax">How often the search of one group of sections may ask whether a call fits; past it the answer is <see cref="Answer.Undecided"/>.</param>
    public static Verdict Check(IEnumerable<Operation> history, int triesMax = TriesMax)
    {
        var undecided = 0;
        foreach (var group in SectionGroup.Of(history))
        {
            switch (new LinearizationSearch(group, triesMax).IsLinearizable())
            {
                case false:
                    return new Verdict(Answer.Violated, new ViolationCutter(group).Cut());
                case null:
                    undecided++;
                    break;
            }
        }

        return new Verdict(undecided > 0 ? Answer.Undecided : Answer.Linearizable, []);
    }
}

/// <param name="Violation">Few calls, by their beginning, that no order explains; others that are not shown may have happened between them.</param>
public sealed record Verdict(Answer Answer, IReadOnlyList<Operation> Violation);

public enum Answer
{
    Linearizable,
    Violated,

    /// <summary>The search gave up at its limit.</summary>
    Undecided,
}
