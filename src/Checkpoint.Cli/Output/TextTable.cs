namespace Checkpoint.Cli.Output;

/// <summary>Columns under headings, two blanks apart, nothing drawn: easy for eyes and for awk alike.</summary>
/// <param name="headings">One a column; a leading '>' aligns the column to the right.</param>
public sealed class TextTable(params string[] headings)
{
    private const string Gap = "  ";

    private readonly List<string[]> _rows = [];

    public void Add(params string[] cells)
    {
        if (cells.Length != headings.Length)
            throw new ArgumentException($"{cells.Length} cells for {headings.Length} columns", nameof(cells));
        _rows.Add(cells);
    }

    /// <summary>A table that is too wide goes on below, its first column once more.</summary>
    public void Write(TextWriter to, Style style)
    {
        var titles = headings.Select(heading => heading.TrimStart('>')).ToArray();
        var widths = titles.Select((title, column) => _rows.Select(row => row[column].Length).Append(title.Length).Max()).ToArray();
        var isFirst = true;
        foreach (var columns in Parts(widths, style.Width))
        {
            if (!isFirst)
                to.WriteLine();
            isFirst = false;
            to.WriteLine(style.Bold(Line(titles, widths, columns)));
            foreach (var row in _rows)
                to.WriteLine(Line(row, widths, columns));
        }
    }

    /// <returns>Which columns stand beside each other; each part has one more than the first at least.</returns>
    private static IEnumerable<IReadOnlyList<int>> Parts(int[] widths, int widthMax)
    {
        List<int> part = [0];
        var width = widths[0];
        for (var column = 1; column < widths.Length; column++)
        {
            if (part.Count > 1 && width + Gap.Length + widths[column] > widthMax)
            {
                yield return part;
                part = [0];
                width = widths[0];
            }

            part.Add(column);
            width += Gap.Length + widths[column];
        }

        yield return part;
    }

    private string Line(string[] cells, int[] widths, IEnumerable<int> columns)
    {
        var padded = columns.Select(column => headings[column].StartsWith('>') ? cells[column].PadLeft(widths[column]) : cells[column].PadRight(widths[column]));
        return string.Join(Gap, padded).TrimEnd();
    }
}
