using Checkpoint.Actors.Replication;

namespace Checkpoint.Tests.Actors.Replication;

public sealed class JobPaceTests
{
    private const long Tick = 5_000_000;
    private const long Share = Tick / JobPace.Share;

    private readonly JobPace _pace = new(Tick);

    [Fact(DisplayName = "A job that gives way has its share of a tick, waits for the next one, and is woken by that once")]
    public void Gives_way()
    {
        _pace.Took(Share - 1);
        Assert.True(_pace.GoesOn(givesWay: true));
        _pace.Took(1);
        Assert.False(_pace.GoesOn(givesWay: true));

        Assert.True(_pace.Tick());
        Assert.False(_pace.Tick());
        Assert.True(_pace.GoesOn(givesWay: true));
    }

    [Fact(DisplayName = "A slice that waits for the tick is not forgotten when another one passes it")]
    public void Passed()
    {
        _pace.Took(Share);
        Assert.False(_pace.GoesOn(givesWay: true));
        Assert.True(_pace.GoesOn(givesWay: false));

        Assert.True(_pace.Tick());
    }

    [Fact(DisplayName = "Other jobs never wait, and a slice longer than a tick costs no later one")]
    public void At_once()
    {
        _pace.Took(100 * Tick);
        Assert.True(_pace.GoesOn(givesWay: false));

        Assert.False(_pace.Tick());
        Assert.True(_pace.GoesOn(givesWay: true));
    }
}
