using Checkpoint.Trials.Histories;

namespace Checkpoint.Tests.Histories;

/// <summary>For each promise of a synchronous checkpoint a history that breaks it, and its neighbour that does not.</summary>
public sealed class BrokenPromiseTests
{
    public static TheoryData<string, string, string> Promises => new()
    {
        { "S8: a read after an acknowledged write brings it", "a 0-1 create s=11; a 2-3 overwrite s=22; b 4-5 read s=11", "a 0-1 create s=11; a 2-5 overwrite s=22; b 4-6 read s=11" },
        { "S1: an acknowledged write is not lost after it was seen", "a 0-1 create s=11; a 2-3 overwrite s=22; b 4-5 read s=22; b 6-7 read s=11", "a 0-1 create s=11; a 2-3 overwrite s=22; b 4-5 read s=22; b 6-7 read s=22" },
        { "S8: two clients do not read back in time", "a 0-1 create s=11; a 2-9 overwrite s=22; b 3-4 read s=22; c 5-6 read s=11", "a 0-1 create s=11; a 2-9 overwrite s=22; b 3-4 read s=11; c 5-6 read s=22" },
        { "S6: all readers see the writes in one order", "a 0-1 create s=11; a 2-20 overwrite s=22; b 2-20 overwrite s=33; c 3-4 read s=22; d 3-4 read s=33; c 5-6 read s=33; d 5-6 read s=22", "a 0-1 create s=11; a 2-20 overwrite s=22; b 2-20 overwrite s=33; c 3-4 read s=22; d 3-4 read s=22; c 5-6 read s=33; d 5-6 read s=33" },
        { "S4: nobody reads what nobody wrote", "a 0-1 create s=11; b 2-3 read s=44", "a 0-1 create s=11; b 2-3 read s=11" },
        { "S4: nobody reads what is written later", "a 0-1 create s=11; b 2-3 read s=22; a 4-5 overwrite s=22", "a 0-1 create s=11; b 2-4 read s=22; a 3-5 overwrite s=22" },
        { "S16: a refused write is not seen", "a 0-1 create s=11; a 2-3 overwrite s=22 TRY_AGAIN; b 4-5 read s=22", "a 0-1 create s=11; a 2-3 overwrite s=22 TRY_AGAIN; b 4-5 read s=11" },
        { "S16: a timed-out write is applied at most once", "a 0-1 create s=11; a 2-? overwrite s=22; b 3-4 read s=22; b 5-6 overwrite s=33; b 7-8 read s=22", "a 0-1 create s=11; a 2-? overwrite s=22; b 3-4 read s=11; b 5-6 overwrite s=33; b 7-8 read s=22" },
        { "S16: a timed-out write is not seen before it began", "a 0-1 create s=11; b 2-3 read s=22; a 4-? overwrite s=22", "a 0-1 create s=11; b 2-5 read s=22; a 4-? overwrite s=22" },
        { "S16: a timed-out write that was seen stays", "a 0-1 create s=11; a 2-? overwrite s=22; b 3-4 read s=22; b 5-6 read s=11", "a 0-1 create s=11; a 2-? overwrite s=22; b 3-4 read s=11; b 5-6 read s=22" },
        { "S16: a timed-out delete is applied at most once", "a 0-1 create s=11; a 2-? delete s; b 3-4 read s NOT_EXIST; b 5-6 create s=22; b 7-8 read s NOT_EXIST", "a 0-1 create s=11; a 2-? delete s; b 3-4 read s=11; b 5-6 overwrite s=22; b 7-8 read s NOT_EXIST" },
        { "S5: nobody sees half of a vector", "a 0-1 create s=11; a 0-1 create t=11; a 2-9 write s=22 t=22; b 3-4 read s=22 t=11", "a 0-1 create s=11; a 0-1 create t=11; a 2-9 write s=22 t=22; b 3-4 read s=22 t=22" },
        { "S5: nobody sees half of a vector in two reads", "a 0-1 create s=11; a 0-1 create t=11; a 2-9 write s=22 t=22; b 3-4 read s=22; c 5-6 read t=11", "a 0-1 create s=11; a 0-1 create t=11; a 2-9 write s=22 t=22; b 3-4 read s=11; c 5-6 read t=22" },
        { "S5: a timed-out vector is done as a whole", "a 0-1 create s=11; a 0-1 create t=11; a 2-? write s=22 t=22; b 3-4 read s=22; b 5-6 read t=11", "a 0-1 create s=11; a 0-1 create t=11; a 2-? write s=22 t=22; b 3-4 read s=11; b 5-6 read t=22" },
        { "S5: a vector is read at one moment", "a 0-1 create s=11; a 0-1 create t=11; a 2-4 overwrite s=22; a 5-7 overwrite t=22; b 2-8 read s=11 t=22", "a 0-1 create s=11; a 0-1 create t=11; a 2-4 overwrite s=22; a 5-7 overwrite t=22; b 2-8 read s=22 t=11" },
        { "S5: a vector that is refused for one section changes no other", "a 0-1 create s=11; a 2-3 write s=22 t=22 NOT_EXIST; b 4-5 read s=22", "a 0-1 create s=11; a 2-3 write s=22 t=22 NOT_EXIST; b 4-5 read s=11" },
        { "S5: a vector is not refused when all sections are there", "a 0-1 create s=11; a 0-1 create t=11; a 2-3 write s=22 t=22 NOT_EXIST", "a 0-1 create s=11; a 0-3 create t=11; a 2-3 write s=22 t=22 NOT_EXIST" },
        { "S5: later elements of a vector win", "a 0-1 create s=11; a 2-3 write s=22 s=33; b 4-5 read s=22", "a 0-1 create s=11; a 2-3 write s=22 s=33; b 4-5 read s=33" },
        { "S4: an overwrite is not torn", "a 0-1 create s=1111; a 2-9 overwrite s=2222; b 3-4 read s=2211", "a 0-1 create s=1111; a 2-9 overwrite s=2222; b 3-4 read s=2222" },
        { "S4: a write changes its range only", "a 0-1 create s=111111; a 2-3 write s@1=22; b 4-5 read s=112200", "a 0-1 create s=111111; a 2-3 write s@1=22; b 4-5 read s=112211" },
        { "S4: a gap before what is written is zeros", "a 0-1 create s=11; a 2-3 write s@2=22; b 4-5 read s=111122", "a 0-1 create s=11; a 2-3 write s@2=22; b 4-5 read s=110022" },
        { "S4: an overwrite replaces the size", "a 0-1 create s=1111; a 2-3 overwrite s=22; b 4-5 read s=2211", "a 0-1 create s=1111; a 2-3 overwrite s=22; b 4-5 read s=22" },
        { "S8: a created section is there", "a 0-1 create s=11; b 2-3 read s NOT_EXIST", "a 0-3 create s=11; b 2-3 read s NOT_EXIST" },
        { "S8: a deleted section is gone", "a 0-1 create s=11; a 2-3 delete s; b 4-5 read s=11", "a 0-1 create s=11; a 2-5 delete s; b 4-6 read s=11" },
        { "S8: a late write does not bring a deleted section back", "a 0-1 create s=11; a 2-3 delete s; b 4-5 overwrite s=22", "a 0-1 create s=11; a 2-3 delete s; b 4-5 overwrite s=22 NOT_EXIST" },
        { "S8: of two creates one is told EXIST", "a 0-3 create s=11; b 1-4 create s=22", "a 0-3 create s=11; b 1-4 create s=22 EXIST" },
        { "S8: EXIST is said only of what exists", "a 0-1 create s=11 EXIST", "a 0-1 create s=11 EXIST; b 0-2 create s=22" },
        { "S4: a section that is created again holds nothing of its first life", "a 0-1 create s=1111; a 2-3 delete s; a 4-5 create s; a 6-7 write s@1=22; b 8-9 read s=1122", "a 0-1 create s=1111; a 2-3 delete s; a 4-5 create s; a 6-7 write s@1=22; b 8-9 read s=0022" },
        { "S11: a section does not expire before its time", "a 0-1 create s=11 expires 10-20; b 5-6 read s NOT_EXIST", "a 0-1 create s=11 expires 10-20; b 12-13 read s NOT_EXIST" },
        { "S11: a section expires in time", "a 0-1 create s=11 expires 10-20; b 25-26 read s=11", "a 0-1 create s=11 expires 10-20; b 15-16 read s=11" },
        { "S11: an expired section does not come back", "a 0-1 create s=11 expires 10-20; b 12-13 read s NOT_EXIST; b 14-15 read s=11", "a 0-1 create s=11 expires 10-20; b 12-13 read s=11; b 14-15 read s NOT_EXIST" },
        { "S11: the time of a first life does not end the second", "a 0-1 create s=11 expires 10-20; a 2-3 delete s; a 4-5 create s=22; b 25-26 read s NOT_EXIST", "a 0-1 create s=11 expires 10-20; a 2-3 delete s; a 4-5 create s=22; b 25-26 read s=22" },
        { "S10: a name stands for one checkpoint until it is unlinked", "a 0-1 openorcreate n=11; b 2-3 openorcreate n=22", "a 0-1 openorcreate n=11; a 2-4 unlink n; b 3-5 openorcreate n=22" },
        { "S10: an unlinked name finds nothing", "a 0-1 openorcreate n=11; a 2-3 unlink n; b 4-5 open n=11", "a 0-1 openorcreate n=11; a 2-5 unlink n; b 4-6 open n=11" },
        { "S8: a created name is found", "a 0-1 openorcreate n=11; b 2-3 open n NOT_EXIST", "a 0-3 openorcreate n=11; b 2-4 open n NOT_EXIST" },
        { "S16: a timed-out creation makes one checkpoint", "a 0-? openorcreate n; b 1-2 openorcreate n=11; b 3-4 openorcreate n=22", "a 0-? openorcreate n; b 1-2 unlink n; b 3-4 openorcreate n=22" },
        { "S7: two hosts do not both acknowledge, each for its own copy", "a 0-1 create s=1111; a 2-3 write s=22; b 2-3 write s@1=33; a 4-5 read s=2211; b 4-5 read s=1133", "a 0-1 create s=1111; a 2-3 write s=22; b 2-3 write s@1=33; a 4-5 read s=2233; b 4-5 read s=2233" },
        { "S14: the smaller part of a cut cluster acknowledges nothing", "a 0-1 create s=11; b 2-3 overwrite s=22; a 4-5 overwrite s=33; b 6-7 read s=22", "a 0-1 create s=11; b 2-3 overwrite s=22; a 4-? overwrite s=33; b 6-7 read s=22" },
    };

    [Theory(DisplayName = "A history that breaks a promise is rejected, its neighbour is not:")]
    [MemberData(nameof(Promises))]
    public void Promise(string promise, string broken, string kept)
    {
        Assert.True(HistoryChecker.Check(HistoryNotation.Read(broken)).Answer == Answer.Violated, $"broken, and not seen: {promise}");
        Assert.True(HistoryChecker.Check(HistoryNotation.Read(kept)).Answer == Answer.Linearizable, $"kept, and rejected: {promise}");
    }

    [Fact(DisplayName = "Of a long history with one stale read, only the calls that contradict one another are shown")]
    public void Smallest_part()
    {
        var history = SimulatedHistory.Of(new Random(5), clients: 4, groups: [["s", "t"]], calls: 1_000).ToList();
        var end = history.Where(operation => operation.Outcome != Outcome.Unknown).Max(operation => operation.Return);
        history.AddRange(HistoryNotation.Read($"x {end + 1}-? create s; x {end + 2}-{end + 3} overwrite s=aabb; x {end + 4}-{end + 5} overwrite s=ccdd; y {end + 6}-{end + 7} read s=aabb"));

        var verdict = HistoryChecker.Check(history);

        Assert.Equal(Answer.Violated, verdict.Answer);
        Assert.Equal(["x overwrite s aabb: OK", "x overwrite s ccdd: OK", "y read s at 0 aabb: OK"], HistoryText.Lines([.. verdict.Violation.Where(operation => operation.Outcome != Outcome.Unknown)]).Select(WithoutTimes));
    }

    [Fact(DisplayName = "A search that reaches its limit says that it has not decided")]
    public void Undecided() => Assert.Equal(
        Answer.Undecided,
        HistoryChecker.Check(SimulatedHistory.Of(new Random(1), clients: 16, groups: [["s"]], calls: 1_000), triesMax: 100).Answer);

    [Fact(DisplayName = "Sections whose time comes after they were deleted do not make the search long")]
    public void Lives_that_are_over()
    {
        var lives = Enumerable.Range(0, 50).Select(life => 10 * life).Select(at => $"a {at}-{at + 1} create s=11 expires 1000-9000; a {at + 2}-{at + 3} delete s");

        var history = HistoryNotation.Read(string.Join(';', lives.Append("b 1001-1002 create s=22; b 1003-1004 read s=11")));

        Assert.Equal(Answer.Violated, HistoryChecker.Check(history, triesMax: 10_000).Answer);
    }

    private static string WithoutTimes(string line) => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(5));
}
