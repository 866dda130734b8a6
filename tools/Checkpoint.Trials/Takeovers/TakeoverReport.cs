using System.Globalization;

namespace Checkpoint.Trials.Takeovers;

/// <summary>What all takeovers together showed. Times are printed, not judged: a machine has other things to do.</summary>
public sealed class TakeoverReport
{
    private readonly List<string> _faults = [];
    private readonly List<double> _opened = [];
    private readonly List<double> _gaps = [];
    private readonly List<double> _led = [];
    private readonly List<double> _told = [];
    private readonly List<double> _found = [];
    private int _again;

    public IReadOnlyList<string> Faults => _faults;

    public void Fault(string fault) => _faults.Add(fault);

    /// <summary>TRY_AGAIN, or a write that nobody knows of.</summary>
    public void AskedAgain() => Interlocked.Increment(ref _again);

    /// <param name="opened">From the kill until a standby had opened the checkpoint and read it.</param>
    /// <param name="gap">The longest time without an acknowledged write.</param>
    /// <param name="led">From the kill until another program was active.</param>
    /// <param name="told">From the kill until the one before was told that it is not any more.</param>
    /// <param name="found">From the kill until the standby's host counted the other as gone.</param>
    public void Add(TimeSpan opened, TimeSpan gap, TimeSpan led, TimeSpan told, TimeSpan found)
    {
        _found.Add(found.TotalSeconds);
        _opened.Add(opened.TotalSeconds);
        _gaps.Add(gap.TotalSeconds);
        _led.Add(led.TotalSeconds);
        _told.Add(told.TotalSeconds);
    }

    public void Print(TextWriter to)
    {
        to.WriteLine();
        if (_opened.Count == 0)
            return;
        to.WriteLine($"{_opened.Count} takeovers; seconds   median    95 %   worst");
        to.WriteLine(Line("open by name and read", _opened));
        to.WriteLine(Line("without a write", _gaps));
        to.WriteLine(Line("until the next is active", _led));
        to.WriteLine(Line("until the loss is found", _found));
        to.WriteLine(Line("until its program is told", _told));
        var overlaps = _told.Zip(_led, (told, led) => told - led).ToList();
        var both = overlaps.Count(overlap => overlap > 0);
        to.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"two programs took themselves for active {both} times, for {Math.Max(0, overlaps.Max()):0.000} s at most; {_again} calls asked again; {_faults.Count} faults"));
        foreach (var fault in _faults)
            to.WriteLine($"FAULT {fault}");
    }

    private static string Line(string what, List<double> seconds) => string.Create(
        CultureInfo.InvariantCulture,
        $"{what,-28} {At(seconds, 50):0.000}   {At(seconds, 95):0.000}   {seconds.Max():0.000}");

    private static double At(List<double> values, int percent) => values.Order().ElementAt((values.Count - 1) * percent / 100);
}
