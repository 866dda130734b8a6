using Akka.Configuration;
using Akka.Event;
using Checkpoint.Actors.Views;

namespace Checkpoint.Tests.Actors.Views;

public sealed class MemberFailureDetectorTests
{
    private const string First = "akka.tcp://checkpoint@127.0.0.1:1";

    private static readonly Config Settings = ConfigurationFactory.ParseString("""
        threshold = 8.0
        max-sample-size = 1000
        min-std-deviation = 100ms
        acceptable-heartbeat-pause = 60s
        heartbeat-interval = 1s
        """);

    private readonly EventStream _stream = new(false);

    [Fact(DisplayName = "A member that was downed because a view left it out is unavailable at once and stays so, whatever its heartbeats say")]
    public void Gone()
    {
        var detector = Beating(First);
        var other = Beating("akka.tcp://checkpoint@127.0.0.1:2");
        Assert.True(detector.IsAvailable);

        GoneMembers.Of(_stream).Add(First);
        detector.HeartBeat();
        Assert.False(detector.IsAvailable);
        Assert.True(other.IsAvailable);
    }

    [Fact(DisplayName = "The next run at a downed member's address is available, until it is downed itself")]
    public void Next_run()
    {
        Beating(First);
        GoneMembers.Of(_stream).Add(First);
        var next = Beating(First);
        Assert.True(next.IsAvailable);

        GoneMembers.Of(_stream).Add(First);
        Assert.False(next.IsAvailable);
    }

    [Fact(DisplayName = "What one system downed means nothing to another in the same process")]
    public void Other_system()
    {
        GoneMembers.Of(new EventStream(false)).Add(First);
        Assert.True(Beating(First).IsAvailable);
    }

    [Fact(DisplayName = "Thousands of downed addresses are not remembered for ever; the newest are")]
    public void Bounded()
    {
        var detector = Beating(First);
        var gone = GoneMembers.Of(_stream);
        gone.Add(First);
        for (var i = 0; i < 5_000; i++)
            gone.Add($"akka.tcp://checkpoint@127.0.0.2:{i}");

        Assert.True(detector.IsAvailable);
        Assert.True(gone.Contains("akka.tcp://checkpoint@127.0.0.2:4999", 0));
        Assert.False(gone.Contains("akka.tcp://checkpoint@127.0.0.2:1", 0));
    }

    private MemberFailureDetector Beating(string address)
    {
        var detector = new MemberFailureDetector(Settings, _stream) { Address = address };
        detector.HeartBeat();
        return detector;
    }
}
