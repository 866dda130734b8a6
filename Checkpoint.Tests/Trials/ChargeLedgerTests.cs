using Checkpoint.Trials.Pairs;

namespace Checkpoint.Tests.Trials;

/// <summary>The judge of the trial pair must reject each wrong counter. Here 10 units were answered, and 5 more are on their way.</summary>
public sealed class ChargeLedgerTests
{
    private readonly ChargeLedger _ledger = new(sessions: 1);
    private readonly ChargeRequest _first;
    private readonly ChargeRequest _second;

    public ChargeLedgerTests()
    {
        _first = _ledger.Begin(0, units: 10);
        _ledger.JudgeAnswer(_first, new(1, 10, 0));
        _second = _ledger.Begin(0, units: 5);
    }

    [Theory(DisplayName = "An answer has each request of its session once, also the answer to a repetition")]
    [InlineData(false, 2, 15, true)]
    [InlineData(false, 2, 5, false)]
    [InlineData(false, 2, 20, false)]
    [InlineData(true, 1, 10, true)]
    [InlineData(true, 1, 20, false)]
    public void Answers(bool isRepeated, long requests, long used, bool isRight) =>
        Assert.Equal(isRight, _ledger.JudgeAnswer(isRepeated ? _first : _second, new(requests, used, 0)) is null);

    [Theory(DisplayName = "Under load, the total has all that was answered, and nothing that was not sent")]
    [InlineData(1, 10, 0, true)]
    [InlineData(2, 15, 15, true)]
    [InlineData(0, 0, 0, false)]
    [InlineData(2, 20, 0, false)]
    [InlineData(1, 10, 20, false)]
    public void Totals(long requests, long used, long billed, bool isRight) =>
        Assert.Equal(isRight, _ledger.JudgeTotal(_ledger.Answered, new(requests, used, billed)) is null);

    [Theory(DisplayName = "In the end, each unit is billed exactly once")]
    [InlineData(15, 15, true)]
    [InlineData(15, 10, false)]
    [InlineData(15, 20, false)]
    [InlineData(10, 10, false)]
    public void End(long used, long billed, bool isRight)
    {
        _ledger.JudgeAnswer(_second, new(2, 15, 0));

        Assert.Equal(isRight, _ledger.JudgeFinalTotal(new(2, used, billed)) is null);
        Assert.Equal(isRight, _ledger.JudgeFinalSession(0, new(2, used, billed)) is null);
    }
}
