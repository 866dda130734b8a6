using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>What a new view makes of its hosts' logs, where no transcript gets to.</summary>
public sealed class StartPlanTests
{
    private static readonly HostId A = new("a:1", 1);
    private static readonly HostId B = new("b:1", 2);

    [Theory(DisplayName = "A copy that ends before what another host knows as stable does not count: it was set aside, and missed the view that went on without it")]
    [InlineData(7, 8, false)]
    [InlineData(8, 8, true)]
    [InlineData(7, 7, true)]
    public void Behind_what_is_stable(long end, long stable, bool counts)
    {
        var state = IncarnationState.Of(new(Guid.NewGuid()), new("safCkpt=x"), new(CreationFlags.WriteAllReplicas, 1 << 10, 0, 1, 1 << 10, 8), B, 0);
        var start = StartPlan.Make(new View(5, [A, B], [1, 4], [A, B], [], A), new Dictionary<HostId, HostMessage.Logs>
        {
            [A] = Logs(new(state, IsFull: true, end, Mark: 6, IsDeleted: false, IsSetAside: true)),
            [B] = Logs(new(state, IsFull: true, 8, stable, IsDeleted: false, IsSetAside: true)),
        });

        var item = Assert.Single(start.Items);
        Assert.Equal(8, item.LogEnd);
        Assert.Equal(counts ? [A, B] : [B], item.Full.Select(full => full.Host));

        static HostMessage.Logs Logs(LogSummary summary) => new(5, [summary], []);
    }
}
