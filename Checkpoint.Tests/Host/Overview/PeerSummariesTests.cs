using Checkpoint.Host.Overview;
using Checkpoint.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Host.Overview;

public sealed class PeerSummariesTests
{
    private static readonly HostId Peer = new("b:2", 2);
    private static readonly HostSummary Figures = new() { Programs = 3 };

    private readonly FakeTimeProvider _clock = new();
    private readonly List<TaskCompletionSource<PeerMessage.Summary>> _questions = [];
    private readonly PeerSummaries _summaries;

    public PeerSummariesTests() => _summaries = new(_clock);

    [Fact(DisplayName = "A host is asked once per interval, and its answer is shown until it is too old")]
    public void Answers()
    {
        Assert.Equal(new(Peer, null, IsSilent: false), Learn());
        _questions[0].SetResult(new(Peer, Figures));
        Assert.Same(Figures, Learn().Summary);
        Assert.Single(_questions);

        _clock.Advance(PeerSummaries.Interval);
        Assert.Same(Figures, Learn().Summary);
        _clock.Advance(PeerSummaries.AgeMax);
        Assert.Null(Learn().Summary);
        Assert.Equal(2, _questions.Count);
    }

    [Fact(DisplayName = "A host is silent until that same run answers again")]
    public void Silence()
    {
        Learn();
        _questions[0].SetException(new TimeoutException());
        _clock.Advance(PeerSummaries.Interval);
        Assert.True(Learn().IsSilent);

        _questions[1].SetResult(new(new("b:2", 3), Figures));
        _clock.Advance(PeerSummaries.Interval);
        Assert.True(Learn().IsSilent);

        _questions[2].SetResult(new(Peer, Figures));
        Assert.Equal(new(Peer, Figures, IsSilent: false), Learn());
    }

    private PeerSummaries.Row Learn() => Assert.Single(_summaries.Learn([Peer], _ =>
    {
        _questions.Add(new());
        return _questions[^1].Task;
    }));
}
