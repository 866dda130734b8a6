using Checkpoint.Host.Losses;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Host.Losses;

public sealed class LossRecordTests
{
    private const string Golden = "01" + "6400000000000000" + "01000000" + "01000000" + "010061" + "01000000" + "11111111111111111111111111111111";

    private static readonly LossRecord First = LossRecord.After(null, Lost("a"), Listed("a"), startedAt: 90, now: 100)!;

    [Fact(DisplayName = "The journal's record has these bytes, and they load")]
    public void Bytes()
    {
        Assert.Equal(Golden, Convert.ToHexStringLower(First.Encode()));
        Assert.Equal((100, "1 checkpoint (a)", 1), Summary(LossRecord.Decode(Convert.FromHexString(Golden))));
    }

    [Fact(DisplayName = "What was reported is not new")]
    public void Nothing_new() => Assert.Same(First, LossRecord.After(First, Lost("a"), Listed("a"), startedAt: 200, now: 210));

    [Fact(DisplayName = "Hosts that start together add up to one loss")]
    public void Same_loss() =>
        Assert.Equal((100, "7 checkpoints (a, b, c, d, e and 2 more)", 7), Summary(LossRecord.After(First, Lost("gfedcb"), Listed("bcdefg"), startedAt: 95, now: 101)!));

    [Theory(DisplayName = "A later loss counts only its own, and remembers earlier ones as long as the journal lists them")]
    [InlineData("ab", 2)]
    [InlineData("b", 1)]
    public void Later_loss(string listed, int remembered) =>
        Assert.Equal((210, "1 checkpoint (b)", remembered), Summary(LossRecord.After(First, Lost(listed), Listed(listed), startedAt: 200, now: 210)!));

    private static (long, string, int) Summary(LossRecord record) => (record.Last.FoundAt, CheckpointsText.Of(record.Last.Count, record.Last.Names), record.Reported.Count);

    /// <summary>Each letter is a checkpoint.</summary>
    private static Dictionary<IncarnationId, CheckpointName> Lost(string names) =>
        names.ToDictionary(name => new IncarnationId(Guid.Parse(new string((char)(name - 'a' + '1'), 32))), name => new CheckpointName($"{name}"));

    private static HashSet<IncarnationId> Listed(string names) => [.. Lost(names).Keys];
}
