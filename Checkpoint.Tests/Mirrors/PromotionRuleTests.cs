using Checkpoint.Protocol;

namespace Checkpoint.Tests.Mirrors;

public sealed class PromotionRuleTests
{
    private static readonly SessionId Importer = new(Guid.AllBitsSet);
    private static readonly SessionId Program = new(new Guid(1, 0, 0, new byte[8]));
    private static readonly EarlierAttempts Earlier = new(BeganAt: 100, [Importer]);

    [Fact(DisplayName = "M7: without --replace, a promotion replaces only a checkpoint that is known to have had no write")]
    public void First_attempt()
    {
        Assert.Equal(Replacement.Free, PromotionRules.Judge(WriteHistory.Unwritten, null));
        Assert.Equal(Replacement.OnRequest, PromotionRules.Judge(WriteHistory.Unwritten.After(Program, 50), null));
        Assert.Equal(Replacement.OnRequest, PromotionRules.Judge(RestoredAt(50), null));
        Assert.Equal(Replacement.OnRequest, PromotionRules.Judge(WriteHistory.Unknown, null));
    }

    [Fact(DisplayName = "M7: a repeated promotion replaces what only its earlier attempts have written, and on request what is older")]
    public void Repeated()
    {
        Assert.Equal(Replacement.Free, PromotionRules.Judge(WriteHistory.Unwritten, Earlier));
        Assert.Equal(Replacement.Free, PromotionRules.Judge(WriteHistory.Unwritten.After(Importer, 110).After(Importer, 120), Earlier));
        Assert.Equal(Replacement.OnRequest, PromotionRules.Judge(RestoredAt(50).After(Program, 60), Earlier));
    }

    [Fact(DisplayName = "M7: a repeated promotion never replaces what a program may have written since the first attempt")]
    public void Written_since()
    {
        WriteHistory[] histories =
        [
            WriteHistory.Unwritten.After(Program, 110),
            WriteHistory.Unwritten.After(Importer, 110).After(Program, 120),
            WriteHistory.Unwritten.After(Importer, 110).After(Program, 120).After(Importer, 130),
            RestoredAt(50).After(Program, 110),
            RestoredAt(110),
            RestoredAt(110).After(Importer, 120),
        ];

        Assert.All(histories, history => Assert.Equal(Replacement.Refused, PromotionRules.Judge(history, Earlier)));
    }

    [Fact(DisplayName = "M7: what the old site has not handed over is its own, even if the new site has created that name later")]
    public void Own_by_the_records()
    {
        SharedCheckpoint moved = new(new("moved"), ChangedAt: 50, CopiedAt: 100);
        SharedCheckpoint movedLater = new(new("moved-later"), ChangedAt: 150, CopiedAt: 200);
        SharedCheckpoint changed = new(new("changed"), ChangedAt: 110, CopiedAt: 100);
        SharedCheckpoint late = new(new("late"), ChangedAt: 110, CopiedAt: 120);

        var own = PromotionRules.OwnContent([moved, movedLater, changed, late], [moved.Name, movedLater.Name, changed.Name]);

        Assert.Equal([changed.Name, late.Name], own);
    }

    [Fact(DisplayName = "M7: without a record of the move, what the old site has written since the first copy was created is its own")]
    public void Own_by_the_times()
    {
        SharedCheckpoint moved = new(new("moved"), ChangedAt: 50, CopiedAt: 100);
        SharedCheckpoint late = new(new("late"), ChangedAt: 110, CopiedAt: 120);

        Assert.Equal([late.Name], PromotionRules.OwnContent([moved, late], []));
        Assert.Empty(PromotionRules.OwnContent([], []));
    }

    [Fact(DisplayName = "M6: a host says that another cluster goes on only while it refuses writes, and then warns of ending that")]
    public void Alarm_of_a_promotion()
    {
        MirrorReport back = new("far", MirrorState.Promoted, "", "", HasRound: true, Lag: 0, LagMax: 0);
        var away = Assert.Single((back with { HasMoved = true }).AlarmsAtHosts);

        Assert.DoesNotContain("another cluster", Assert.Single(back.AlarmsAtHosts).What);
        Assert.Contains("another cluster", away.What);
        Assert.Contains("Only if no other site goes on", away.Advice);
    }

    [Fact(DisplayName = "M6: the news of a promotion moves a name, unless that was released after the promoted copy was taken")]
    public void Late_news()
    {
        var news = Move("*", at: 100);

        Assert.True(news.Replaces(null));
        Assert.True(news.Replaces(Release("*", at: 50)));
        Assert.False(news.Replaces(Release("*", at: 150)));
        Assert.False(news.Replaces(Move("*", at: 90).Forgotten(now: 150)));
        Assert.Equal("b", MovedOf(news, Release("a*", at: 150), Release("b*", at: 50)));
    }

    [Fact(DisplayName = "M6: a promotion back ends no move to a third site, and forgetting a mirror ends no later move")]
    public void Other_moves()
    {
        Assert.Equal("a", MovedOf(Move("a*", at: 100) with { Peer = Guid.Empty }, Move("*", at: 110), Release("**", at: 150)));
        Assert.Equal("a", MovedOf(Move("*", at: 100).Forgotten(now: 150), Move("a*", at: 110)));
    }

    [Fact(DisplayName = "M6: a mirror counts as promoted until all that it has selected is released, also if the clock is set back")]
    public void Whole_release()
    {
        var moves = new MoveList([Move("a*", at: 100)]);

        Assert.Equal("far", new MoveList([.. moves.Records, Release("a?", at: 150), Release("a", at: 150)]).Mirror);
        Assert.Null(new MoveList([.. moves.Records, Release("*", moves.NextTime(now: 50))]).Mirror);
    }

    [Fact(DisplayName = "The records of a move and of a release have these bytes, and other content is no record")]
    public void Bytes()
    {
        const string Moved = "010300000066617205000000000000000000000000000000";
        const string Released = "0005000000000000000600000000000000";
        var move = Move("*", at: 5);

        Assert.Equal("ffffffffffffffffffffffffffffffff2a", Convert.ToHexStringLower(move.Section.Bytes.Span));
        Assert.Equal(Moved, Convert.ToHexStringLower(move.ToSection()));
        Assert.Equal(Released, Convert.ToHexStringLower(move.Forgotten(now: 6).ToSection()));
        Assert.Equal(move, MoveRecord.Read(move.Section, Convert.FromHexString(Moved)));
        Assert.Equal(move.Forgotten(now: 6), MoveRecord.Read(move.Section, Convert.FromHexString(Released)));
        Assert.Null(MoveRecord.Read(move.Section, "hello"u8.ToArray()));
        Assert.Null(MoveRecord.Read(new("short"), move.ToSection()));
    }

    private static MoveRecord Move(string names, long at) => new(Guid.AllBitsSet, new(names), "far", at);

    private static MoveRecord Release(string names, long at) => new(Guid.AllBitsSet, new(names), null, at);

    /// <returns>Which of the names a and b have moved.</returns>
    private static string MovedOf(params MoveRecord[] records) =>
        string.Concat("ab".Where(name => new MoveList(records).Of(new($"{name}")).Any()));

    private static WriteHistory RestoredAt(long time) => new(KnownSince: time, 0, default);
}
