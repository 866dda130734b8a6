using Checkpoint.Host.Lifecycle;

namespace Checkpoint.Tests.Host.Lifecycle;

public sealed class ReloadOrderTests
{
    [Fact(DisplayName = "Any number of orders during a reload cause one more reload, and a later order causes another")]
    public void Coalesced()
    {
        var (orders, reloads) = (new HostOrders(), 0);
        orders.Lead(why => Assert.Fail(why), () =>
        {
            if (Interlocked.Increment(ref reloads) == 1)
                Parallel.For(0, 100, _ => orders.Reload());
        });

        orders.Reload();
        Assert.Equal(2, reloads);

        orders.Reload();
        Assert.Equal(3, reloads);
    }
}
