using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;
using Checkpoint.Tests.Host.Metrics;

namespace Checkpoint.Tests.Host.Lifecycle;

public sealed class HostStateTests
{
    [Fact(DisplayName = "A host that begins anew in its process does not leave any more")]
    public void Begins_anew()
    {
        var state = new HostState(TimeProvider.System);
        state.Begins();
        state.Leaves("removed while it started");
        Assert.Equal("it leaves: removed while it started", state.WhyNotReady());

        state.Begins();

        Assert.Equal("it starts: it has not joined yet", state.WhyNotReady());
    }

    [Fact(DisplayName = "A host whose start waits for the journal is live, and its metrics say that the journal is away")]
    public void Awaits_the_journal()
    {
        var state = new HostState(TimeProvider.System);

        state.AwaitsJournal();

        Assert.Null(state.WhyNotLive());
        Assert.Contains("\ncheckpoint_journal_away 1\n", PrometheusText.Of(HostMetrics.All, state.Read()), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A host that hears the others but has no lease says so, and for how long")]
    public void Starved()
    {
        var agent = HostMetricsTests.Reading().Agent! with { Serving = false };
        Assert.Equal("view 3 does not serve yet", HostState.WhyNotServing(agent));
        Assert.Equal(
            "no lease for 1.2 s: this host or the others are starved or cut off", HostState.WhyNotServing(agent with { WithoutLease = 1_234_000_000 }));
        Assert.Equal(
            "view 3 does not serve: 127.0.0.1:2 not responding",
            HostState.WhyNotServing(agent with { WithoutLease = 1_234_000_000, Unheard = [new HostId("127.0.0.1:2", 1)] }));
    }
}
