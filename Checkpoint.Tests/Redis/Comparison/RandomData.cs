using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Redis;

/// <summary>
/// The members and values of one seed. The way that a collection is stored depends on both the number and the length of its members, so
/// the seeds go through all lengths, and each makes collections on both sides of every threshold.
/// </summary>
internal sealed class RandomData(int seed, Random random)
{
    /// <summary>Members of a flat value that is not hashed (4, 128), pages of one lookup (256), and several levels of pages.</summary>
    private static readonly int[] Counts = [1, 4, 5, 30, 127, 128, 129, 130, 200, 256, 257, 450, 1000];

    /// <summary>The first read of a key, a page, a chunk of a reply, and what a host reads without waiting.</summary>
    private static readonly int[] Sizes = [256, PagedTree.PageBytes / 2, PagedTree.PageBytes, 16 * 1024, 64 * 1024];

    private static readonly Style[] Styles =
    [
        new(300, number => $"user{number:0000}"),
        new(600, number => $"{number}"),
        new(200, number => $"m{number}{new string('x', 150)}"),
        new(40, number => new string('p', number % 2 == 0 ? 2048 : 33_000) + number),
        new(8, number => $"m{number}"),
        new(1500, number => number % 3 == 0 ? new string('p', 900) + number : $"{number}"),
        new(140, number => $"{(char)number}"),
    ];

    private readonly Style _style = Styles[seed % Styles.Length];

    public string Member() => random.Next(20) switch
    {
        0 => "",
        1 => "\0\u00ff\r\n",
        < 10 => _style.NameOf(random.Next(6)),
        _ => _style.NameOf(random.Next(_style.Count)),
    };

    /// <summary>Half of the ranges begin with the first member, so that collections have members in common.</summary>
    public IEnumerable<string> Members()
    {
        var count = Math.Min(_style.Count, Counts[random.Next(Counts.Length)]);
        var first = random.Next(2) * random.Next(_style.Count - count + 1);
        return Enumerable.Range(first, count).Select(_style.NameOf);
    }

    public string LongValue() => new('y', Sizes[random.Next(Sizes.Length)] + random.Next(-1, 2));

    /// <param name="Count">Of different members.</param>
    private sealed record Style(int Count, Func<int, string> NameOf);
}
