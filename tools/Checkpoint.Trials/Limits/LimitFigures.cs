using System.Globalization;

namespace Checkpoint.Trials.Limits;

/// <summary>Prints each figure of <see cref="LimitTrial"/> with its bound, and remembers whether all were within theirs.</summary>
internal sealed class LimitFigures(TextWriter output)
{
    public bool IsClean { get; private set; } = true;

    public void Say(FormattableString text) => output.WriteLine($"  {text.ToString(CultureInfo.InvariantCulture)}");

    public void AtMost(string what, double value, double bound) => Check(value <= bound, $"{what}: {value:0.###} (at most {bound})");

    public void Check(bool isSo, FormattableString text)
    {
        IsClean &= isSo;
        output.WriteLine($"  {(isSo ? "ok" : "MISSED")}: {text.ToString(CultureInfo.InvariantCulture)}");
    }
}
