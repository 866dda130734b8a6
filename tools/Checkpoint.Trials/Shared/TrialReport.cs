using System.Collections.Concurrent;

namespace Checkpoint.Trials;

/// <summary>
/// What a trial has seen. A fault is printed at once and fails the trial; counts and samples are not judged. Thread-safe.
/// </summary>
public sealed class TrialReport(TextWriter output)
{
    /// <summary>A writer with a dead handle reports a thousand faults per second.</summary>
    private const int FaultsShown = 60;

    private readonly TextWriter _output = TextWriter.Synchronized(output);
    private readonly ConcurrentQueue<string> _faults = new();
    private readonly ConcurrentQueue<(string Name, double Value)> _samples = new();
    private readonly ConcurrentDictionary<(string Group, string Kind), long> _counts = new();

    public IReadOnlyCollection<string> Faults => _faults;

    /// <summary>What the trial is doing. It heads each fault, unless it is empty.</summary>
    public string Step { get; set; } = "";

    public void Say(string line) => _output.WriteLine(line);

    public void Figure(string what, double value) => Say($"{what}: {value:0.###}");

    public void Fault(string fault)
    {
        var text = Step.Length == 0 ? fault : $"{Step}: {fault}";
        _faults.Enqueue(text);
        if (_faults.Count <= FaultsShown)
            Say($"WRONG: {text}");
    }

    /// <summary>Prints the text in either case.</summary>
    public void Check(bool holds, string text)
    {
        if (holds)
            Say($"ok: {text}");
        else
            Fault(text);
    }

    public void Count(string group, string kind = "", long count = 1) => _counts.AddOrUpdate((group, kind), count, (_, old) => old + count);

    public long Total(string group) => _counts.Where(count => count.Key.Group == group).Sum(count => count.Value);

    /// <summary>The count of each kind in a group, as "Ok 5, Timeout 1".</summary>
    public string Kinds(string group) =>
        string.Join(", ", _counts.Where(count => count.Key.Group == group).Select(count => $"{count.Key.Kind} {count.Value}").Order());

    public void Sample(string name, double value) => _samples.Enqueue((name, value));

    public IEnumerable<double> Samples(string name) => _samples.Where(sample => sample.Name == name).Select(sample => sample.Value);

    public void PrintSamples()
    {
        if (!_samples.IsEmpty)
            Say($"\n{"",-48} {"count",7} {"median",10} {"95 %",10} {"99 %",10} {"highest",10}");
        foreach (var values in _samples.GroupBy(sample => sample.Name, sample => sample.Value))
        {
            double[] figures = [values.Median(), values.Percentile(95), values.Percentile(99), values.Max()];
            Say($"{values.Key,-48} {values.Count(),7} {string.Join(' ', figures.Select(figure => $"{figure,10:0.000}"))}");
        }
    }
}
