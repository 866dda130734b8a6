namespace Checkpoint.Fuzz;

/// <summary>Lists, hashes, sets and sorted sets in pages of version 3.</summary>
public sealed class PagesTarget : ValueTarget
{
    private static readonly string Padding = new('x', 300);
    private static readonly string[] Common = ["compact", "copy k c", "preview", "memory usage k"];

    public override IReadOnlySet<string> Files { get; } = new HashSet<string>
    {
        "PagedTree.cs", "PagedTree.Shrinking.cs", "PageBitmap.cs", "TreeNode.cs", "Extent.cs",
    };

    public override IReadOnlySet<string> Elsewhere { get; } = new HashSet<string> { "Verify", "UsedBytesOf", "get_IsOversized" };

    protected override IEnumerable<(IEnumerable<string> Setup, string[] Commands)> Values =>
    [
        (
            [.. Repeat(1400, number => $"rpush k {number}{Padding}"), "ltrim k 700 -1"],
            [.. Common, "lpop k 20", "rpop k", $"lpush k {new('y', 9000)}", "lrange k 0 30", "ltrim k 300 -50",
                "lset k 9 v", "lrem k 1 v"]),
        (
            [.. Repeat(700, number => $"zadd k {number} {number}{Padding}"), "zremrangebyrank k 0 299"],
            [.. Common, "zadd k 5 m", "zpopmin k 9", "zrange k 0 20", "zremrangebyrank k 9 300", "zscan k 0", $"zrank k 400{Padding}"]),
        (
            [.. Repeat(300, number => $"hset k {number} {Padding}"), "compact"],
            [.. Common, $"hset k 7 {new('y', 5000)}", "hdel k 1 2 3 4", "hscan k 0", "hget k 9", "hrandfield k 3", "hgetall k"]),
        (
            [.. Repeat(300, number => $"sadd k {number}{Padding}"), "compact"],
            [.. Common, "sadd k m", "spop k 40", "sscan k 0", "sunionstore u k"]),
    ];
}
