namespace Checkpoint.Trials.Faults;

/// <summary>
/// Chooses faults by chance, as many of each kind, and none that could take all content: a host counts as whole when it serves in the newest view and holds
/// everything, and of these one stays that no fault touches.
/// </summary>
public sealed class FaultPlan(IReadOnlyList<FaultKind> kinds, Random random)
{
    /// <summary>In one window of calls, so that hosts come together and are compared now and then.</summary>
    private const int FaultsMin = 8;

    private readonly List<FaultKind> _left = [];

    /// <summary>Faults that there were of each kind at least, when a window is over.</summary>
    public int Fewest { get; private set; }

    /// <summary>Something is left of this window.</summary>
    public bool HasMore => _left.Count > 0;

    /// <summary>Each kind once, or several times where they are few.</summary>
    public void BeginWindow()
    {
        for (; _left.Count < FaultsMin; Fewest++)
            _left.AddRange(kinds.OrderBy(_ => random.Next()));
    }

    /// <param name="whole">Hosts that are whole, without those that a fault touches now.</param>
    /// <param name="underWay">What fails now.</param>
    /// <param name="isSettled">False while a host that was silent may still be left out: one more has to stay then.</param>
    /// <returns>Null when nothing may happen yet. What needs many whole hosts goes first while they are, for they rarely are.</returns>
    public FaultKind? Next(int whole, IReadOnlyCollection<FaultPart> underWay, bool isSettled) => _left
        .Where(kind => !underWay.Contains(kind.Part) && whole > kind.Takes + (isSettled || kind.Takes == 0 ? 0 : 1))
        .OrderByDescending(kind => kind.Takes > 1)
        .FirstOrDefault();

    /// <summary>It has had its turn.</summary>
    public void Strikes(FaultKind kind) => _left.Remove(kind);
}
