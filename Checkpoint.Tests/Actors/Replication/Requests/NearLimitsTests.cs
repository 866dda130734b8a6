using Checkpoint.Caching;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

public sealed class NearLimitsTests
{
    private readonly MachinePump _pump = new(2);

    [Theory(DisplayName = "From 80% of MaxSections every host names the checkpoint in an alarm, and its metric has the share but no name")]
    [InlineData(7, 0.7, 0)]
    [InlineData(8, 0.8, 1)]
    [InlineData(10, 0.1, 0)]
    public void Near(int sections, double ratio, int alarms)
    {
        Fill("safCkpt=orders", sections, new byte[40]);
        Fill("safCkpt=other", 1, []);

        Assert.All([0, 1], host =>
        {
            var figures = Figures(host);
            var metrics = PrometheusText.Of(HostMetrics.All, new HostReading(figures, null));
            Assert.Contains(FormattableString.Invariant($"\ncheckpoint_sections_fill_ratio {ratio}\n"), metrics, StringComparison.Ordinal);
            Assert.DoesNotContain("safCkpt", metrics, StringComparison.Ordinal);
            Assert.Equal(
                Enumerable.Repeat((Alarm.LimitNear, "safCkpt=orders has 8 sections, and its MaxSections is 10"), alarms),
                figures.Alarms.Select(alarm => (alarm.Kind, alarm.What)));
        });
    }

    [Fact(DisplayName = "A cache below its limit, where it stays by evicting, neither counts nor hides another checkpoint")]
    public void Cache()
    {
        var entry = new byte[EntryHead.Bytes];
        new EntryHead(0, EntryHead.Never, 0).Write(entry);
        Fill("safCkpt=cache", 9, entry);
        Fill("safCkpt=orders", 3, []);

        Assert.Equal((0.3, 0), (Figures(0).SectionsFill, Figures(0).Alarms.Count));
    }

    [Fact(DisplayName = "The alarm ends when sections are deleted")]
    public void Ends()
    {
        var orders = Fill("safCkpt=orders", 8, []);
        Assert.Single(Figures(0).Alarms);

        Assert.Equal(AisStatus.Ok, _pump.Change(0, orders, new ContentOp.DeleteSection(new("s0"))).Status);

        Assert.Empty(Figures(0).Alarms);
    }

    private IncarnationId Fill(string name, int sections, byte[] data)
    {
        var checkpoint = _pump.Create(0, new(CreationFlags.WriteAllReplicas, 0, AisTime.End, 10, 1024, CacheKey.SectionMaxBytes), name);
        for (var section = 0; section < sections; section++)
        {
            var create = new ContentOp.CreateSection(new($"s{section}"), AisTime.End, data);
            Assert.Equal(AisStatus.Ok, _pump.Change(0, checkpoint, create).Status);
        }

        return checkpoint;
    }

    private AgentFigures Figures(int host)
    {
        _pump.Pass(TimeSpan.FromSeconds(5));
        return _pump.Ask<AgentFigures>(host, (number, _) => new GetAgentFigures(number));
    }
}
