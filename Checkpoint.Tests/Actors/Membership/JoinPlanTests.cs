using Akka.Cluster;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Views;

public sealed class JoinPlanTests
{
    private const long Patience = 10;

    private static readonly HostId A = new("a:1", 1);
    private static readonly HostId B = new("b:1", 2);

    private readonly JoinPlan _plan = new(Patience);

    [Fact(DisplayName = "A host asks the view's hosts once, again when they are others, and forms the cluster when it is told to")]
    public void Not_a_member()
    {
        Assert.Equal(JoinStep.Join, _plan.Decide(Heard(A), null, 0));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Heard(A), null, 100));
        Assert.Equal(JoinStep.Join, _plan.Decide(Heard(A, B), null, 101));
        Assert.Equal(JoinStep.Form, _plan.Decide(Advice(), null, 102));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(), null, 103));
    }

    [Fact(DisplayName = "Hosts that do not speak are not asked to let a host in: another cluster may run at their addresses")]
    public void Only_who_speaks()
    {
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(A, B), null, 0));
        Assert.Equal(JoinStep.Join, _plan.Decide(Advice(A, B) with { Heard = [B] }, null, 1));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(A, B), null, 2));
        Assert.Equal(JoinStep.Join, _plan.Decide(Heard(A, B), null, 3));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(A, B) with { Heard = [A] }, null, 4));
        Assert.Equal(JoinStep.Join, _plan.Decide(Heard(B), null, 5));
    }

    [Fact(DisplayName = "A member that no host of the view speaks to is an island: it begins anew when its patience is over")]
    public void Island()
    {
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(A), MemberStatus.Up, 0));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(A), MemberStatus.Up, Patience - 1));
        Assert.Equal(JoinStep.BeginAnew, _plan.Decide(Advice(A), MemberStatus.Up, Patience));
    }

    [Fact(DisplayName = "A word of the view in between begins the patience anew")]
    public void Heard_in_between()
    {
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(A), MemberStatus.Joining, 0));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(A) with { Heard = [A] }, MemberStatus.Joining, 9));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(A), MemberStatus.Joining, 12));
        Assert.Equal(JoinStep.BeginAnew, _plan.Decide(Advice(A), MemberStatus.Joining, 12 + Patience));
    }

    [Theory(DisplayName = "A host that is still joining long after one that it asked has gone begins anew: the others may never have heard of it")]
    [InlineData(MemberStatus.Joining, JoinStep.BeginAnew)]
    [InlineData(MemberStatus.Up, JoinStep.Nothing)]
    public void Welcomed_by_the_dead(MemberStatus later, JoinStep step)
    {
        Assert.Equal(JoinStep.Join, _plan.Decide(Heard(A, B), null, 0));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Heard(A, B), MemberStatus.Joining, 1));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Heard(B), MemberStatus.Joining, 100));
        Assert.Equal(step, _plan.Decide(Heard(B), later, 100 + Patience));
    }

    [Fact(DisplayName = "Who is the view itself, but is held in a cluster that is over, begins anew; as a full member it goes on")]
    public void Founder()
    {
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(), MemberStatus.Joining, 0));
        Assert.Equal(JoinStep.BeginAnew, _plan.Decide(Advice(), MemberStatus.Joining, Patience));
        Assert.Equal(JoinStep.Nothing, _plan.Decide(Advice(), MemberStatus.Up, 100));
    }

    private static JoinAdvice Advice(params HostId[] hosts) => new(4, hosts, []);

    private static JoinAdvice Heard(params HostId[] hosts) => new(4, hosts, hosts);
}
