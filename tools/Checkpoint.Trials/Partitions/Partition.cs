namespace Checkpoint.Trials.Partitions;

/// <summary>One way to cut a network. Hosts are numbers from 1.</summary>
/// <param name="Cut">From whom to whom nothing comes through.</param>
/// <param name="MayGoOn">An update that was asked for after the cut is acknowledged by all hosts of one of these groups, and by no other.</param>
public sealed record Partition(string Name, IReadOnlyList<(int From, int To)> Cut, IReadOnlyList<IReadOnlyList<int>> MayGoOn)
{
    /// <summary>The other way is open.</summary>
    public bool IsOneWay => !Cut.Contains((Cut[0].To, Cut[0].From));

    /// <summary>What is cut, as text.</summary>
    public string Links => string.Join(", ", Cut.Where(link => IsOneWay || link.From < link.To).Select(link => $"node{link.From} {(IsOneWay ? "to" : "and")} node{link.To}"));

    /// <summary>The same with other hosts.</summary>
    /// <param name="hosts">The number of each, in the order of this one's.</param>
    public Partition Among(IReadOnlyList<int> hosts) => new(
        Name,
        [.. Cut.Select(link => (hosts[link.From - 1], hosts[link.To - 1]))],
        [.. MayGoOn.Select(group => group.Select(host => hosts[host - 1]).ToList())]);

    /// <summary>The ways to try for so many hosts.</summary>
    /// <exception cref="FormatException">Of so many there are none.</exception>
    public static IReadOnlyList<Partition> Of(int hosts) => hosts switch
    {
        2 => [Apart([1], [2], [[1], [2]]), OneWay(1, [2], [[1], [2]])],
        3 =>
        [
            Apart([1], [2, 3], [[2, 3]]),
            Apart([3], [1, 2], [[1, 2]]),
            OneWay(1, [2, 3], [[2, 3]]),
            Deaf(1, [2, 3]),
            new("1 and 3 see only 2", Both([1], [3]), [[1, 2], [2, 3]]),
        ],
        5 =>
        [
            Apart([1, 2], [3, 4, 5], [[3, 4, 5]]),
            Apart([1], [2, 3, 4, 5], [[2, 3, 4, 5]]),
            OneWay(5, [1, 2, 3, 4], [[1, 2, 3, 4]]),
            Deaf(1, [2, 3, 4, 5]),
        ],
        _ => throw new FormatException("--hosts has to be 2, 3 or 5"),
    };

    /// <summary>Nothing passes between the two groups. Who goes on is left open.</summary>
    public static Partition Between(int[] some, IEnumerable<int> others) => Apart(some, [.. others], []);

    private static Partition Apart(int[] some, int[] others, int[][] mayGoOn) =>
        new($"{string.Join(',', some)} | {string.Join(',', others)}", Both(some, others), mayGoOn);

    private static Partition OneWay(int from, int[] to, int[][] mayGoOn) =>
        new($"{from} hears and is not heard", [.. to.Select(host => (from, host))], mayGoOn);

    private static Partition Deaf(int to, int[] from) => new($"{to} is heard and does not hear", [.. from.Select(host => (host, to))], [from]);

    private static IReadOnlyList<(int From, int To)> Both(int[] some, int[] others) =>
        [.. some.SelectMany(one => others.SelectMany(other => new[] { (one, other), (other, one) }))];
}
