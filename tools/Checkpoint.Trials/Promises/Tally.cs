namespace Checkpoint.Trials.Promises;

/// <summary>How much was judged of one property, so that a judge that has judged nothing shows. Thread-safe.</summary>
/// <param name="wrong">Is told what breaks the property.</param>
/// <param name="things">What is counted.</param>
public sealed class Tally(string property, Action<string> wrong, params string[] things)
{
    private readonly int[] _counts = new int[things.Length];

    public void Add(string thing, int count = 1) => Interlocked.Add(ref _counts[Array.IndexOf(things, thing)], count);

    /// <param name="fault">A judge's verdict; null when all is right.</param>
    public void Judged(string thing, string? fault)
    {
        Add(thing);
        if (fault is not null)
            wrong($"against {property}: {fault}");
    }

    public override string ToString() => $"{property} {string.Join(", ", things.Select((thing, i) => $"{_counts[i]} {thing}"))}";
}
