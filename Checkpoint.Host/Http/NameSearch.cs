using System.IO.Enumeration;

namespace Checkpoint.Host.Http;

/// <summary>One page of the names that contain a filter, or match it as a pattern with <c>*</c> and <c>?</c>. Pure.</summary>
/// <param name="first">The index of the page's first name. An index behind the end gives the last page.</param>
internal sealed class NameSearch(string filter, long first)
{
    public const int RowsMax = 100;

    private static readonly Comparer<string?> LastFirst = Comparer<string?>.Create((one, other) => string.CompareOrdinal(other, one));

    private readonly string? _pattern = filter.AsSpan().ContainsAny('*', '?') ? WithoutEscapes(filter) : null;

    /// <summary>The exact match comes first, and the others in the order of their names. No name behind the page is kept.</summary>
    public (int Count, int First, T[] Rows) Find<T>(IEnumerable<T> all, Func<T, string> nameOf)
    {
        var count = 0;
        var kept = new PriorityQueue<T, string?>(LastFirst);
        foreach (var one in all)
        {
            var name = nameOf(one);
            if (!Matches(name))
                continue;
            count++;

            // Null sorts before every name.
            kept.Enqueue(one, name == filter ? null : name);
            if (kept.Count - RowsMax > first)
                kept.Dequeue();
        }

        var start = first < count ? (int)first : Math.Max(0, count - 1) / RowsMax * RowsMax;
        var sorted = kept.UnorderedItems.OrderBy(item => item.Priority, StringComparer.Ordinal);
        return (count, start, [.. sorted.Skip(start).Select(item => item.Element)]);
    }

    /// <summary>The matcher takes a backslash for an escape. A name has no control character, so one can stand in for it.</summary>
    private static string WithoutEscapes(string text) => text.Replace('\\', '\u0001');

    private bool Matches(string name) => name.Contains(filter, StringComparison.Ordinal)
        || (_pattern is not null && FileSystemName.MatchesSimpleExpression(_pattern, WithoutEscapes(name), ignoreCase: false));
}
