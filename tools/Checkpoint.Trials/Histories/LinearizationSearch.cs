namespace Checkpoint.Trials.Histories;

/// <summary>
/// Looks for an order of one group's calls that explains every outcome, in which no call stands before one that had ended when it began. The search is that
/// of Wing and Gong with Lowe's cache, as Porcupine does it: the first call that fits is taken out of the list, and put back when nothing fits behind it.
/// Three rules keep it short, and cost no order that matters:
/// - a call that fits and changes nothing, as an observation does, is taken at once and never put back alone;
/// - a call without an answer is tried last;
/// - and the call behind it must need it there: not if it could stand before it, or makes its effect vanish.
/// </summary>
internal sealed class LinearizationSearch
{
    private const int None = -1;

    private readonly SectionStates _states;
    private readonly IReadOnlyList<Operation> _answered;
    private readonly IReadOnlyList<Operation> _unanswered;
    private readonly EntryList _list;
    private readonly bool[] _isTaken;
    private readonly VisitedSet _visited = new();
    private readonly Stack<Step> _steps = [];

    private int _triesLeft;
    private Configuration _now = new(SectionStates.Initial, None, SectionStates.Initial, 0);

    /// <param name="triesMax">How often it may ask whether a call fits; each is remembered with at most 40 bytes.</param>
    public LinearizationSearch(SectionGroup group, int triesMax)
    {
        _states = new SectionStates(group.Sections);
        _answered = [.. group.Operations.Where(operation => operation.Outcome != Outcome.Unknown)];
        _unanswered = [.. group.Operations.Where(operation => operation.Outcome == Outcome.Unknown).OrderBy(operation => operation.Call)];
        _list = new EntryList(_answered);
        _isTaken = new bool[_unanswered.Count];
        _triesLeft = triesMax;
    }

    /// <returns>Null when it took too many tries.</returns>
    public bool? IsLinearizable()
    {
        TakeObservations();
        var choice = new Choice(Candidates(), 0);
        while (_list.First != _list.End)
        {
            if (_triesLeft <= 0)
                return null;
            if (Next(choice) is { } step)
            {
                Take(step);
                TakeObservations();
                choice = new Choice(Candidates(), 0);
            }
            else if (PutBack() is { } before)
            {
                choice = before with { Next = before.Next + 1 };
            }
            else
            {
                return false;
            }
        }

        return true;
    }

    private void TakeObservations()
    {
        for (var entry = _list.First; _list.IsCall(entry);)
        {
            if (ChangesNothing(_answered[entry]))
            {
                Take(new Step(entry, _now, new Configuration(_now.State, None, SectionStates.Initial, _now.Calls ^ VisitedSet.HashOf(entry)), null));
                entry = _list.First; // A return may have gone, and let in more calls.
            }
            else
            {
                entry = _list.After(entry);
            }
        }
    }

    /// <summary>
    /// Now, and never later. An observation does not, and neither does a section's time that comes after the section was deleted: hundreds of such ends are
    /// open at once, each for many seconds.
    /// </summary>
    private bool ChangesNothing(Operation operation) =>
        operation.IsObservation
            ? _states.Step(_now.State, operation) != SectionStates.Impossible
            : operation.Kind == OperationKind.Expire && _states.Step(_now.State, operation) == _now.State;

    /// <summary>
    /// The changes that can stand here: first those that explain the call which ends next, then by their ends. Whatever waits that long is rarely moved again.
    /// </summary>
    private int[] Candidates()
    {
        List<int> changes = [];
        var entry = _list.First;
        for (; _list.IsCall(entry); entry = _list.After(entry))
        {
            if (!_answered[entry].IsObservation)
                changes.Add(entry);
        }

        if (changes.Count < 2)
            return [.. changes];
        var next = _answered[_list.CallOf(entry)];
        return [.. changes.OrderBy(change => !Explains(_answered[change], next)).ThenBy(change => _answered[change].Return)];
    }

    private bool Explains(Operation change, Operation next) =>
        next.IsObservation && _states.Step(_now.State, change) is >= 0 and var state && _states.Step(state, next) != SectionStates.Impossible;

    /// <summary>The first call from a choice on that can stand here and leads to something new. Behind the candidates come the unanswered calls.</summary>
    private Step? Next(Choice choice)
    {
        var at = choice.Next;
        for (; at < choice.Candidates.Length; at++)
        {
            var number = choice.Candidates[at];
            if (Try(number, _answered[number], choice with { Next = at }) is { } step)
                return step;
        }

        var firstReturn = _list.First;
        while (_list.IsCall(firstReturn))
            firstReturn = _list.After(firstReturn);
        var limit = _answered[_list.CallOf(firstReturn)].Return;
        for (var i = at - choice.Candidates.Length; i < _unanswered.Count && _unanswered[i].Call <= limit; i++)
        {
            if (!_isTaken[i] && Try(_list.End + 1 + i, _unanswered[i], choice with { Next = choice.Candidates.Length + i }) is { } step)
                return step;
        }

        return null;
    }

    private Step? Try(int number, Operation operation, Choice choice)
    {
        _triesLeft--;
        var state = _states.Step(_now.State, operation);
        var isOptional = number > _list.End;
        if (state == SectionStates.Impossible || (isOptional && state == _now.State) || IsNeedless(number, operation, state))
            return null;
        var calls = _now.Calls ^ VisitedSet.HashOf(number);
        var next = isOptional ? new Configuration(state, number, _now.State, calls) : new Configuration(state, None, SectionStates.Initial, calls);
        return _visited.Add(calls, next.State, next.Optional, next.Before) ? new Step(number, _now, next, choice) : null;
    }

    /// <summary>Whether the unanswered call right before this one could as well come after it, or not at all.</summary>
    private bool IsNeedless(int number, Operation operation, int state)
    {
        if (_now.Optional == None)
            return false;
        var without = _states.Step(_now.Before, operation);
        return without != SectionStates.Impossible
            && (without == state || (number < _now.Optional && _states.Step(without, _unanswered[_now.Optional - _list.End - 1]) == state));
    }

    private void Take(Step step)
    {
        _steps.Push(step);
        _now = step.After;
        if (step.Number < _list.End)
            _list.TakeOut(step.Number);
        else
            _isTaken[step.Number - _list.End - 1] = true;
    }

    /// <returns>The choice that led nowhere; null when nothing is left to be put back.</returns>
    private Choice? PutBack()
    {
        while (_steps.TryPop(out var step))
        {
            _now = step.Before;
            if (step.Number < _list.End)
                _list.PutBack(step.Number);
            else
                _isTaken[step.Number - _list.End - 1] = false;
            if (step.Choice is not null)
                return step.Choice;
        }

        return null;
    }

    /// <param name="Optional">The unanswered call that was taken last, when nothing was taken since.</param>
    /// <param name="Before">The state before it.</param>
    /// <param name="Calls">The hash of all that were taken.</param>
    private readonly record struct Configuration(int State, int Optional, int Before, UInt128 Calls);

    /// <param name="Number">An entry of the list, or behind its end an unanswered call.</param>
    /// <param name="Choice">Null for an observation: there was none.</param>
    private readonly record struct Step(int Number, Configuration Before, Configuration After, Choice? Choice);

    /// <param name="Next">Which candidate is tried next; behind them stand the unanswered calls.</param>
    private readonly record struct Choice(int[] Candidates, int Next);
}
