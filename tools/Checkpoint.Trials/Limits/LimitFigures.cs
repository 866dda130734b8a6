using System.Globalization;

namespace Checkpoint.Trials.Limits;

/// <summary>Prints the figures and the checks of a trial, and remembers whether every check passed.</summary>
internal sealed class LimitFigures(TextWriter output)
{
    public bool IsClean { get; private set; } = true;

    public void Say(FormattableString text) => output.WriteLine($"  {text.ToString(CultureInfo.InvariantCulture)}");

    public void Figure(string what, double value) => Say($"{what}: {value:0.###}");

    public void Check(bool isSo, FormattableString text)
    {
        IsClean &= isSo;
        output.WriteLine($"  {(isSo ? "ok" : "WRONG")}: {text.ToString(CultureInfo.InvariantCulture)}");
    }
}
