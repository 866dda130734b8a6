using Checkpoint.Trials.Carrier;
using static Checkpoint.Trials.Carrier.CallStep;

namespace Checkpoint.Tests.Trials;

/// <summary>The judge of the trial carrier must reject what no kill explains.</summary>
public sealed class CallJudgeTests
{
    private const long KilledAfterFive = 6;

    private static readonly CallWrite[] Five =
        [Write(1, Begin, 1), Write(2, Begin, 2), Write(3, Change, 1), Write(4, End, 2), Write(5, Begin, 5)];

    private readonly CallJudge _judge = new();

    [Theory(DisplayName = "A checkpoint may lack only the last writes before a kill")]
    [InlineData("1:3 5:5", null, true)]
    [InlineData("1:3", null, false)]
    [InlineData("1:3 5:5 7:7", null, false)]
    [InlineData("1:3", KilledAfterFive, true)]
    [InlineData("1:1 2:2", KilledAfterFive, true)]
    [InlineData("1:1 2:2 5:5", KilledAfterFive, true)] // The fifth write may have been retried after the kill.
    [InlineData("1:1", KilledAfterFive, true)]
    [InlineData("5:5 2:2", KilledAfterFive, false)]
    [InlineData("1:-1 5:5", KilledAfterFive, false)]
    [InlineData("1:3", 4L, false)]
    public void Checkpoints(string found, long? killed, bool isRight) =>
        Assert.Equal(isRight, _judge.JudgeCheckpoint(Five, Calls(found), killed).Count == 0);

    [Theory(DisplayName = "NOT_EXIST is right only for a call whose creation a kill has lost")]
    [InlineData(5, "1:3", KilledAfterFive, true)]
    [InlineData(5, "1:3", null, false)]
    [InlineData(1, "1:3 5:5", KilledAfterFive, false)]
    public void Refusals(long call, string found, long? killed, bool isRight)
    {
        CallWrite[] writes = [.. Five, Write(6, Change, call) with { Status = AisStatus.NotExist }];

        Assert.Equal(isRight, _judge.JudgeCheckpoint(writes, Calls(found), killed).Count == 0);
    }

    [Theory(DisplayName = "After a kill has lost writes 4 and 5, the copy may differ by these two and by nothing else")]
    [InlineData("1:3 2:2", 0)]
    [InlineData("1:3 5:5", 0)]
    [InlineData("1:1 2:2", 1)]
    [InlineData("2:2", 1)]
    [InlineData("1:3 2:-1 7:7", 2)]
    public void Copies(string copy, int differences)
    {
        Assert.Empty(_judge.JudgeCheckpoint(Five, Calls("1:3 2:2"), KilledAfterFive));

        Assert.Equal(differences, _judge.JudgeCopy(Calls(copy)).Count);
    }

    [Fact(DisplayName = "A lost write excuses the copy only until its section changes again")]
    public void Excuse_ends()
    {
        Assert.Empty(_judge.JudgeCheckpoint([Write(1, Begin, 1), Write(2, Change, 1)], Calls("1:1"), killed: 3));
        Assert.Empty(_judge.JudgeCheckpoint([], Calls("1:1"), killed: null));
        Assert.Empty(_judge.JudgeCopy(Calls("1:2")));

        Assert.Empty(_judge.JudgeCheckpoint([Write(3, Change, 1)], Calls("1:3"), killed: null));

        Assert.Equal(["call 1 is at write 2 in the copy, and at write 3 in the checkpoint"], _judge.JudgeCopy(Calls("1:2")));
    }

    [Fact(DisplayName = "The writes that a second kill loses may include a refusal that the first kill has caused")]
    public void Second_kill()
    {
        Assert.Empty(_judge.JudgeCheckpoint([Write(1, Begin, 1), Write(2, Begin, 2)], Calls("1:1"), killed: 3));
        CallWrite[] writes = [Write(3, Change, 1), Write(4, Change, 2) with { Status = AisStatus.NotExist }, Write(5, Begin, 5)];

        Assert.Empty(_judge.JudgeCheckpoint(writes, Calls("1:1"), killed: 6));

        Assert.Equal(3, _judge.LostAtMost);
    }

    [Fact(DisplayName = "The copy may lack a section that was created without data, but may not keep the data of its predecessor")]
    public void Empty_sections()
    {
        Assert.Empty(_judge.JudgeCheckpoint([Write(1, Begin, 1), Write(2, End, 1), Write(3, Reserve, 1)], Calls("1:-2"), killed: null));

        Assert.Empty(_judge.JudgeCopy(new Dictionary<long, long>()));
        Assert.Equal(["call 1 is at write 1 in the copy, and empty in the checkpoint"], _judge.JudgeCopy(Calls("1:1")));
    }

    private static CallWrite Write(long number, CallStep step, long call) => new(number, call, step, AisStatus.Ok, Begun: number);

    private static Dictionary<long, long> Calls(string text) =>
        text.Split(' ').Select(pair => pair.Split(':').Select(long.Parse).ToArray()).ToDictionary(pair => pair[0], pair => pair[1]);
}
