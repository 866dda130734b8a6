using Checkpoint.Trials.Promises;

namespace Checkpoint.Tests.Histories;

/// <summary>For each promise that has a judge of its own in the fault trial, an observation that breaks it, and its neighbour that does not.</summary>
public sealed class BrokenObservationTests
{
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(15);

    /// <summary>A status is the answer to the next write; digits are a read, with the writes that are there in the order in which they were done.</summary>
    [Theory(DisplayName = "S2, S3: what no failover of an asynchronous checkpoint explains is rejected, its neighbour is not:")]
    [InlineData("lost from the middle", "Ok Ok Ok 123 13", "Ok Ok Ok 123 1")]
    [InlineData("lost from the middle", "Ok Ok 12 Ok 23", "Ok Ok 12 Ok 13")]
    [InlineData("lost from the middle", "Ok Ok 12 2", "Timeout Ok 21 2")]
    [InlineData("Synchronize had confirmed", "Ok Ok 12 sync 12 1", "Ok Ok 12 sync 1 1")]
    [InlineData("was done last", "Ok Ok 21", "Timeout Ok 21")]
    [InlineData("is back", "Ok Ok 1 12", "Ok Timeout 1 12")]
    [InlineData("refused or never made", "Ok TryAgain 12", "Ok TryAgain 1")]
    [InlineData("refused or never made", "Ok 12", "Ok 1")]
    [InlineData("a mixture", "Ok Ok 12/1", "Ok Ok 1/1")]
    public void Asynchronous(string fault, string broken, string kept) => Tells(fault, VerdictOf(broken), VerdictOf(kept));

    [Fact(DisplayName = "S9: a checkpoint that is gone under its opener is rejected, one that a wrong clock has ended early is not")]
    public void Gone() => Tells("gone 1.0 s after", Judges.Gone("n", Retention, TimeSpan.FromSeconds(1)), Judges.Gone("n", Retention, TimeSpan.FromSeconds(10)));

    [Fact(DisplayName = "S9: a checkpoint that stays after its last close is rejected, one that waits for the openers of a lost host is not")]
    public void Stays() => Tells("is there 180 s", Judges.StillThere("n", Retention, TimeSpan.FromMinutes(3)), Judges.StillThere("n", Retention, TimeSpan.FromSeconds(30)));

    [Fact(DisplayName = "S12: a follower's copy that has missed a change or a deletion is rejected")]
    public void Followed()
    {
        Tells("the copy 1 bytes, 01", Judges.Copy("s", [2], [1]), Judges.Copy("s", [2], [2]));
        Tells("s is not there", Judges.Copy("s", null, []), Judges.Copy("s", null, null));
    }

    [Fact(DisplayName = "S13: an iteration that misses or repeats a section is rejected, one with another order or a passing section is not")]
    public void Iteration()
    {
        Tells("t 0 times", Judges.Iteration(["s", "t"], ["s", "u"]), Judges.Iteration(["s", "t"], ["s", "u", "t"]));
        Tells("t 2 times", Judges.Iteration(["s", "t"], ["t", "s", "t"]), Judges.Iteration(["s", "t"], ["t", "s"]));
    }

    [Theory(DisplayName = "S15: an opener too few or too many is rejected:")]
    [InlineData(5)]
    [InlineData(7)]
    public void Openers(int counted) => Tells($"{counted} openers", Judges.Openers(6, counted), Judges.Openers(6, 6));

    [Fact(DisplayName = "S17: two creates in the last free place are rejected, by their answers or by the count")]
    public void Limit()
    {
        Tells("4 sections", Judges.Limit(3, 2, [AisStatus.Ok, AisStatus.Ok], null), Judges.Limit(3, 2, [AisStatus.Ok, AisStatus.Timeout], null));
        Tells("4 sections", Judges.Limit(3, 2, [AisStatus.Ok, AisStatus.Timeout], 4), Judges.Limit(3, 2, [AisStatus.Ok, AisStatus.NoSpace], 3));
    }

    [Theory(DisplayName = "S18: a host with other bytes, other sections or wrong counts is rejected:")]
    [InlineData("the copy 1 bytes, 08", "s", 8, 1, 1)]
    [InlineData("the copy not there", "t", 7, 1, 1)]
    [InlineData("counts 2 sections", "s", 7, 2, 1)]
    [InlineData("of 2 bytes", "s", 7, 1, 2)]
    public void Same(string fault, string section, byte data, int sections, long bytes)
    {
        var right = new HostCopy("a", new Dictionary<string, byte[]> { ["s"] = [7] }, [(1, 1)]);
        var wrong = new HostCopy("b", new Dictionary<string, byte[]> { [section] = [data] }, [(1, 1), (sections, bytes)]);

        Tells(fault, Judges.Same([right, wrong]), Judges.Same([right, right with { Host = "b" }]));
    }

    [Fact(DisplayName = "L1: a client that is still refused long after the last fault is rejected, one that is refused at first is not")]
    public void Unserved() => Tells("not served 31 s", Judges.Refused("c", AisStatus.TryAgain, TimeSpan.FromSeconds(31)), Judges.Refused("c", AisStatus.TryAgain, TimeSpan.FromSeconds(3)));

    /// <summary>A turn is its fencing number, and from which millisecond to which it lasts.</summary>
    [Theory(DisplayName = "A leader twice is rejected, its neighbour is not:")]
    [InlineData("at once for 1.0 s", "1:0-2000 2:1000-3000", "1:0-1100 2:1000-3000")]
    [InlineData("at once for 0.6 s", "1:0-3000 2:1000-1600", "1:0-3000 2:1000-1100")]
    [InlineData("had the fencing number 1", "1:0-1000 1:2000-3000", "1:0-1000 2:2000-3000")]
    [InlineData("1 came after 2", "2:0-1000 1:2000-3000", "2:0-1000 3:2000-3000")]
    public void Leader_twice(string fault, string broken, string kept) => Tells(fault, VerdictOfTurns(broken), VerdictOfTurns(kept));

    [Fact(DisplayName = "A verdict reaches the trial with its property, and what was never judged shows as 0")]
    public void Told()
    {
        List<string> wrong = [];
        var tally = new Tally("S2", wrong.Add, "reads", "losses");

        tally.Judged("reads", null);
        tally.Judged("reads", "a mixture");

        Assert.Equal(["against S2: a mixture"], wrong);
        Assert.Equal("S2 2 reads, 0 losses", tally.ToString());
    }

    private static void Tells(string fault, string? ofBroken, string? ofKept)
    {
        Assert.Contains(fault, ofBroken, StringComparison.Ordinal);
        Assert.Null(ofKept);
    }

    private static string? VerdictOf(string calls)
    {
        var judge = new PrefixJudge();
        foreach (var call in calls.Split(' '))
        {
            if (call == "sync")
                judge.Synchronized();
            else if (char.IsLetter(call[0]))
                judge.Wrote(Enum.Parse<AisStatus>(call));
            else if (judge.Read(SectionOf(call.Split('/')[0]), SectionOf(call.Split('/')[^1])) is { } fault)
                return fault;
        }

        return null;
    }

    private static string? VerdictOfTurns(string turns)
    {
        var judge = new TurnJudge();
        return turns.Split(' ')
            .Select(turn => Array.ConvertAll(turn.Split(':', '-'), int.Parse))
            .SelectMany(turn => new[] { (Fencing: turn[0], At: turn[1], Begins: true), (Fencing: turn[0], At: turn[2], Begins: false) })
            .OrderBy(step => step.At)
            .Select(step => step.Begins ? judge.Begin(step.Fencing, TimeSpan.FromMilliseconds(step.At)) : judge.End(step.Fencing, TimeSpan.FromMilliseconds(step.At)))
            .FirstOrDefault(fault => fault is not null);
    }

    private static byte[] SectionOf(string writes)
    {
        var section = new byte[PrefixJudge.OffsetOf(10)];
        foreach (var write in writes.Select(digit => digit - '0'))
            (section[0], section[PrefixJudge.OffsetOf(write)]) = ((byte)write, 1);
        return section;
    }
}
