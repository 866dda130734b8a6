using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

public sealed class TakeoverLogTests
{
    private static readonly HostId Gone = new("127.0.0.1:4713", 9);

    private readonly TakeoverLog _log = new();

    [Fact(DisplayName = "The first write and the first open after a takeover are noted with it, and none later")]
    public void First_calls()
    {
        _log.Answered(CallKind.Open, 50); // Before any takeover.
        _log.Add(Row(2), 100);
        foreach (var (kind, now) in new[] { (CallKind.Read, 110L), (CallKind.Overwrite, 120), (CallKind.Write, 130), (CallKind.Open, 140), (CallKind.Open, 150) })
            _log.Answered(kind, now);

        var row = Assert.Single(_log.Read());
        Assert.Equal((20, 40), (row.Written, row.Opened));
    }

    [Fact(DisplayName = "Each of the two leaves one line in the log")]
    public void Told()
    {
        List<string> lines = [];
        _log.Told = lines.Add;
        _log.Add(Row(2), 0);
        foreach (var (kind, milliseconds) in new[] { (CallKind.Set, 120), (CallKind.Write, 130), (CallKind.Open, 140), (CallKind.Open, 150) })
            _log.Answered(kind, milliseconds * AisTime.NanosecondsPerMillisecond);

        Assert.Equal([$"view 2: first write 120 ms after the last message from {Gone}", $"view 2: first open 140 ms after the last message from {Gone}"], lines);
    }

    [Theory(DisplayName = "Whatever gives a section its content is a write")]
    [InlineData(CallKind.Write)]
    [InlineData(CallKind.Set)]
    [InlineData(CallKind.Overwrite)]
    [InlineData(CallKind.SectionCreate)]
    public void Writes(CallKind kind)
    {
        _log.Add(Row(2), 100);
        _log.Answered(kind, 110);
        Assert.Equal(10, Assert.Single(_log.Read()).Written);
    }

    [Fact(DisplayName = "The first write and the first open are timed apart")]
    public void Writes_only()
    {
        _log.Add(Row(2), 100);

        _log.Answered(CallKind.Overwrite, 120);

        _log.Answered(CallKind.Open, 140);
        Assert.Equal((20, 40), (_log.Read()[0].Written, _log.Read()[0].Opened));
    }

    [Fact(DisplayName = "As many takeovers are kept as an operator can look at, the newest of them")]
    public void Bounded()
    {
        for (var view = 1; view <= TakeoverLog.KeptMax + 5; view++)
            _log.Add(Row(view), view);

        Assert.Equal(Enumerable.Range(6, TakeoverLog.KeptMax).Select(view => (long)view), _log.Read().Select(row => row.View));
    }

    private static SessionProtocol.TakeoverRow Row(long view) => new(view, Gone, 0, 1, 2, 3, 4);
}
