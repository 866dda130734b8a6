namespace Checkpoint.Fuzz;

/// <summary>Streams with consumer groups, flat and in pages.</summary>
public sealed class StreamTarget : ValueTarget
{
    private static readonly string[] Commands =
    [
        "xreadgroup group g a count 3 streams k >", "xreadgroup group g b streams k 0", "xack k g 2 3 4", "xpending k g",
        "xpending k g - + 10 b", "xclaim k g a 0 4 5 force", "xautoclaim k g c 0 0", "xinfo stream k full", "xinfo groups k",
        "xinfo consumers k g", "xgroup destroy k g", "xgroup delconsumer k g b", "xgroup create k n $", "xgroup setid k h 1",
        "xadd k * f v", "xdel k 5", "xtrim k maxlen 1", "xtrim k minid 4", "xrange k - +", "xrevrange k + - count 2", "xinfo stream k",
        "xsetid k 9999", "copy k c", "compact", "preview",
    ];

    public override IReadOnlySet<string> Files { get; } = new HashSet<string>
    {
        "StreamEntries.cs", "StreamCounters.cs", "ConsumerGroup.cs", "ConsumerGroups.cs", "GroupRecords.cs", "GroupPosition.cs",
    };

    public override IReadOnlySet<string> Elsewhere { get; } = new HashSet<string> { "Verify" };

    protected override IEnumerable<(IEnumerable<string> Setup, string[] Commands)> Values =>
        [(StreamOf(6), Commands), (StreamOf(300), Commands)];

    private static IEnumerable<string> StreamOf(int entries) =>
    [
        .. Repeat(entries, number => $"xadd k {number} field {number}"),
        "xgroup create k g 0", "xgroup create k h $", "xreadgroup group g a count 2 streams k >",
        $"xreadgroup group g b count {entries / 2} streams k >", "xdel k 3",
    ];
}
