using System.Globalization;

namespace WordCount;

/// <summary>
/// A file with the number of pieces at which the leader waits to be killed. It binds whichever worker leads, so a change of leader
/// on a busy machine does not skip a kill. Without the file nobody waits.
/// </summary>
public sealed class HoldFile(string path)
{
    /// <value><see cref="long.MaxValue"/> when there is none.</value>
    public long Point
    {
        get => File.Exists(path) ? long.Parse(File.ReadAllText(path), CultureInfo.InvariantCulture) : long.MaxValue;
        set
        {
            File.WriteAllText($"{path}.new", value.ToString(CultureInfo.InvariantCulture));
            File.Move($"{path}.new", path, overwrite: true);
        }
    }
}
