using Akka.Coordination;
using Checkpoint.Client;
using Checkpoint.Tests.Caching;
using Microsoft.Extensions.Time.Testing;
using static Checkpoint.Tests.AkkaApplications.LeaseWorld;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>The lease under faults, with a timeout of 15 s and a heartbeat every 2 s. The trial <c>leases</c> has real processes.</summary>
public sealed class LeaseRuleTests
{
    [Fact(DisplayName = "The first Acquire waits for the grace period, and a node that starts later does not")]
    public Task First_start() => RunAsync(async world =>
    {
        var node = world.Start();
        var acquired = node.Lease().Acquire();
        world.Pass(14.9);
        Assert.False(acquired.IsCompleted);
        world.Pass(0.1);
        Assert.True(await acquired);
        Assert.Contains("No new lease is granted for up to 15 s", Assert.Single(node.Warnings), StringComparison.Ordinal);
        Assert.True(await world.Start().Lease("later").Acquire());
        Assert.False(world.Start(timeout: 60).Lease("longer").Acquire().IsCompleted);
    });

    [Fact(DisplayName = "300 leases are renewed with as many calls as none")]
    public Task Renewed_together() => RunAsync(async world =>
    {
        var (one, other) = world.StartTwo();
        var leases = Enumerable.Range(0, 300).Select(number => one.Lease($"{number}")).ToList();
        Assert.All(await Task.WhenAll(leases.Select(lease => lease.Acquire())), Assert.True);
        world.Pass(20);
        var lead = one.Calls - other.Calls;
        world.Pass(20);
        Assert.Equal(lead, one.Calls - other.Calls);
        Assert.All(leases, lease => Assert.True(lease.CheckLease()));
    });

    [Fact(DisplayName = "An owner keeps its lease through an outage and a pause of 11 s")]
    public Task Short_faults() => RunAsync(async world =>
    {
        var (one, other) = world.StartTwo();
        var lease = await HeldAsync(one);
        one.IsCutOff = true;
        world.Pass(11);
        one.IsCutOff = false;
        world.Pass(2);
        one.Clock.Pause();
        world.Pass(11);
        one.Clock.Resume();
        world.Pass(20);
        Assert.Equal((true, false), (lease.CheckLease(), await other.Lease().Acquire()));
        Assert.Single(one.Warnings, text => text.Contains("cut off", StringComparison.Ordinal));
    });

    [Fact(DisplayName = "An owner that is cut off is told before its timeout, and afterwards another's first attempt succeeds")]
    public Task Partition() => RunAsync(async world =>
    {
        var (one, other) = world.StartTwo();
        var (lease, losses) = (one.Lease(), new List<Exception>());
        Assert.True(await one.Lease("rude").Acquire(_ => throw new InvalidOperationException("rude")));
        Assert.True(await lease.Acquire(losses.Add));
        one.IsCutOff = true;
        world.Pass(13.6);
        Assert.Contains("cut off", Assert.Single(losses).Message, StringComparison.Ordinal);
        Assert.Contains(one.Warnings, text => text.Contains("rude", StringComparison.Ordinal));
        Assert.Equal((false, false), (lease.CheckLease(), await other.Lease("rude").Acquire()));
        world.Pass(5);
        await HeldAsync(other);
        one.IsCutOff = false;
        world.Pass(1);
        Assert.Equal((false, 1), (await lease.Acquire(), losses.Count));
    });

    [Fact(DisplayName = "A paused owner's lease ends before any of its timers runs, and others wait for the owner's timeout")]
    public Task Long_pause() => RunAsync(async world =>
    {
        var (one, other) = (world.Start(), world.Start(timeout: 5));
        world.Pass(15);
        var lease = await HeldAsync(one);
        one.Clock.Pause();
        world.Pass(13);
        Assert.False(await other.Lease().Acquire());
        world.Pass(6);
        await HeldAsync(other);
        Assert.False(lease.CheckLease());
    });

    [Theory(DisplayName = "A renewal counts from its sending, and an answer after the expiry revives nothing")]
    [InlineData(4, 9.6)]
    [InlineData(12, 0)]
    public Task Late_answer(double delay, double afterwards) => RunAsync(async world =>
    {
        var one = world.StartTwo().One;
        var lease = await HeldAsync(one);
        one.Clock.Pause();
        world.Pass(2);
        one.Before[nameof(ICheckpoint.ReadSectionAsync)] = () =>
        {
            one.Clock.Pause();
            world.Pass(delay);
        };
        one.Clock.Resume();
        world.Pass(afterwards);
        Assert.False(lease.CheckLease());
    });

    [Fact(DisplayName = "A heartbeat that arrives just before the removal of its session prevents it")]
    public Task Late_watcher() => RunAsync(async world =>
    {
        world.StartTwo();
        var checkpoint = await world.OpenAsync();
        var (clock, session) = (new FakeTimeProvider(), SessionList.NewId(TimeSpan.FromSeconds(1)));
        var isBeating = false;
        var list = new SessionList(Interposed.On(checkpoint, Beat), clock);
        await list.AddAsync(session);
        await list.RemoveExpiredAsync();
        clock.Advance(TimeSpan.FromSeconds(1));
        isBeating = true;
        Assert.False(await list.RemoveExpiredAsync());

        object? Beat(string method, object?[] arguments)
        {
            if (isBeating && method == nameof(checkpoint.TryCommitAsync))
                _ = checkpoint.OverwriteAsync(SessionList.HeartbeatOf(session), default).AsTask();
            return null;
        }
    });

    [Theory(DisplayName = "Wrong wall clocks of hosts and nodes neither end nor prolong a lease")]
    [InlineData(60)]
    [InlineData(-60)]
    [InlineData(86_400)]
    public Task Wall_clocks(int seconds) => RunAsync(async world =>
    {
        var (one, other) = world.StartTwo();
        one.Clock.Offset = TimeSpan.FromSeconds(-seconds);
        var lease = await HeldAsync(one);
        world.HostClock.Offset = TimeSpan.FromSeconds(seconds);
        world.Pass(1);
        Assert.False(await other.Lease().Acquire());
        world.Pass(40);
        Assert.True(lease.CheckLease());
        one.IsCutOff = true;
        world.Pass(19);
        await HeldAsync(other);
    });

    [Theory(DisplayName = "When the hosts lose a reservation, its owner writes it again, or others wait until it has expired")]
    [InlineData("restart", true)]
    [InlineData("restart", false)]
    [InlineData("power cut", true)]
    [InlineData("power cut", false)]
    [InlineData("unlink", true)]
    [InlineData("unlink", false)]
    public Task Lost_reservation(string cause, bool isCutOff) => RunAsync(async world =>
    {
        var (one, other) = world.StartTwo();
        var lease = await HeldAsync(one);
        one.IsCutOff = isCutOff;
        await (cause switch
        {
            "restart" => world.RestartWithoutStoresAsync(),
            "power cut" => world.RestoreWithoutAsync("n"),
            _ => (await world.ConnectAsync()).UnlinkAsync("akka-leases").AsTask(),
        });
        var attempts = Task.WhenAll(other.Lease().Acquire(), world.Start().Lease().Acquire());
        world.Pass(40);
        Assert.Equal((!isCutOff, isCutOff), (lease.CheckLease(), (await attempts).Contains(true)));
    });

    [Fact(DisplayName = "An Acquire that timed out leaves no reservation, even if its write arrives later")]
    public Task Abandoned_acquire() => RunAsync(async world =>
    {
        var (one, other) = world.StartTwo();
        one.DelaysCommit = true;
        var attempt = one.Lease().Acquire();
        world.Pass(6);
        Assert.Contains("cut off", (await Assert.ThrowsAsync<LeaseTimeoutException>(() => attempt)).Message, StringComparison.Ordinal);

        // Otherwise a heartbeat would deliver the late write before the lease looks for it.
        one.Before[nameof(ICheckpoint.OverwriteAsync)] = () => throw new CheckpointException(AisStatus.TryAgain, "busy");
        one.IsCutOff = false;
        world.Pass(1);
        await HeldAsync(other);
    });

    [Fact(DisplayName = "A Release that timed out is completed later, and a Release ends an Acquire that waits")]
    public Task Late_release() => RunAsync(async world =>
    {
        var waiting = world.Start().Lease();
        var attempt = waiting.Acquire();
        Assert.True(await waiting.Release());
        var (one, other) = world.StartTwo();
        Assert.False(await attempt);

        var lease = await HeldAsync(one);
        one.IsCutOff = true;
        var release = lease.Release();
        Assert.False(lease.CheckLease());
        world.Pass(6);
        await Assert.ThrowsAsync<LeaseTimeoutException>(() => release);
        one.IsCutOff = false;
        world.Pass(1);
        await HeldAsync(other);
    });

    [Fact(DisplayName = "A shard's Release does not wait for the hosts, and its next node gets the lease as soon as they have it")]
    public Task Handoff() => RunAsync(async world =>
    {
        var (one, other) = world.StartTwo();
        var lease = one.Lease(isOfShard: true);
        Assert.True(await lease.Acquire());
        one.IsCutOff = true;

        Assert.True(lease.Release().IsCompletedSuccessfully);

        var next = other.Lease(isOfShard: true).Acquire();
        world.Pass(1);
        Assert.Equal((false, false), (lease.CheckLease(), next.IsCompleted));
        one.IsCutOff = false;
        world.Pass(1);
        Assert.True(await next);
    });

    [Fact(DisplayName = "When a shard's release does not arrive, its node warns, and the next node is refused within the operation's timeout")]
    public Task Late_handoff() => RunAsync(async world =>
    {
        var (one, other) = world.StartTwo();
        var lease = one.Lease(isOfShard: true);
        Assert.True(await lease.Acquire());
        one.IsCutOff = true;
        await lease.Release();

        var next = other.Lease(isOfShard: true).Acquire();
        world.Pass(5);

        Assert.False(await next);
        Assert.Contains(one.Warnings, text => text.Contains("Lease 'n' was not released", StringComparison.Ordinal));
    });

    [Fact(DisplayName = "A lease that expires while it is reserved again is lost, although that reservation succeeds")]
    public Task Late_move() => RunAsync(async world =>
    {
        var one = world.StartTwo().One;
        var (lease, losses) = (one.Lease(), new List<Exception>());
        Assert.True(await lease.Acquire(losses.Add));
        one.IsCutOff = true;
        await world.RestartWithoutStoresAsync();
        world.Pass(8);

        // The first commit adds the new session, and the second is the reservation.
        one.Before[nameof(ICheckpoint.TryCommitAsync)] = () => one.Before[nameof(ICheckpoint.TryCommitAsync)] = () =>
        {
            one.Clock.Pause();
            world.Pass(6);
        };
        one.IsCutOff = false;
        world.Pass(1);
        one.Clock.Resume();

        Assert.Equal((false, 1), (lease.CheckLease(), losses.Count));
    });

    [Fact(DisplayName = "A lease takes one section and three calls, and its release one call")]
    public Task Cost() => RunAsync(async world =>
    {
        var one = world.StartTwo().One;
        var checkpoint = await world.OpenAsync();
        var (sections, calls) = ((await checkpoint.GetStatusAsync()).SectionCount, one.Calls);

        var lease = await HeldAsync(one);

        Assert.Equal((1, 3), ((await checkpoint.GetStatusAsync()).SectionCount - sections, one.Calls - calls));
        await lease.Release();
        Assert.Equal((0, 4), ((await checkpoint.GetStatusAsync()).SectionCount - sections, one.Calls - calls));
        Assert.Equal(Timeout.InfiniteTimeSpan, (await checkpoint.GetStatusAsync()).Attributes.Retention);
    });

    [Fact(DisplayName = "A node that reserves a lease just before the commit keeps it")]
    public Task Race() => RunAsync(async world =>
    {
        var one = world.StartTwo().One;
        var checkpoint = await world.OpenAsync();
        await checkpoint.SetAsync("heartbeat/s-15000", default);
        one.Before[nameof(checkpoint.TryCommitAsync)] = () => _ = ReserveAsync(checkpoint);

        Assert.False(await one.Lease().Acquire());

        Assert.Equal("s-15000 0123 owner"u8.ToArray(), (await checkpoint.ReadAsync("lease/akka/n")).ToArray());
    });

    [Fact(DisplayName = "The reservation of a dead node is swept")]
    public Task Swept() => RunAsync(async world =>
    {
        var (_, other) = world.StartTwo();
        var checkpoint = await world.OpenAsync();
        await ReserveAsync(checkpoint);

        other.Clock.Pause(); // The removal of any session begins a sweep.
        world.Pass(20);

        Assert.Null(await checkpoint.TryReadAsync("lease/akka/n"));
    });

    [Fact(DisplayName = "A full checkpoint refuses a further lease with the cause, and a deleted reservation costs only its own lease")]
    public Task Full() => RunAsync(async world =>
    {
        var checkpoint = await (await world.ConnectAsync()).OpenOrCreateAsync("akka-leases", new() { MaxSections = 6 });
        var one = world.StartTwo().One;
        var (kept, deleted) = (await HeldAsync(one, "kept"), await HeldAsync(one));
        Assert.Contains("NoSpace", (await Assert.ThrowsAsync<LeaseException>(one.Lease("more").Acquire)).Message, StringComparison.Ordinal);
        await checkpoint.DeleteSectionAsync("lease/akka/n");
        world.Pass(40);
        Assert.Equal((true, false), (kept.CheckLease(), deleted.CheckLease()));
    });

    [Fact(DisplayName = "No lease has two owners under random faults")]
    public Task Random_faults() => RunAsync(async world =>
    {
        var random = new Random(Seed.Value);
        Node[] nodes = [world.Start(), world.Start(), world.Start()];
        var leases = nodes.SelectMany(node => new[] { (node, node.Lease("a")), (node, node.Lease("b")) }).ToArray();
        var (operations, owners) = (new Dictionary<Lease, Task>(), new HashSet<Lease>());
        for (var step = 0; step < 1500; step++)
        {
            var (node, lease) = leases[random.Next(leases.Length)];
            var isIdle = !node.Clock.IsPaused && operations.GetValueOrDefault(lease, Task.CompletedTask).IsCompleted;
            var choice = random.Next(100);
            if (choice < 1)
                await world.RestartWithoutStoresAsync();
            else if (choice < 15)
                node.IsCutOff = choice < 4;
            else if (choice < 17)
                node.Clock.Pause();
            else if (choice < 27)
                node.Clock.Resume();
            else if (choice < 29)
                node.DelaysCommit = true;
            else if (choice < 31)
                world.HostClock.Offset = TimeSpan.FromMinutes(random.Next(-10, 10));
            else if (isIdle)
                operations[lease] = choice < 40 ? lease.Release() : lease.Acquire();
            world.Pass(0.5);
            owners.UnionWith(operations.Keys.Where(one => one.CheckLease()));
        }

        Assert.InRange(owners.Count, 3, leases.Length);
    });

    /// <summary>Writes what a node with the session "s-15000" writes for the lease "n".</summary>
    private static async Task ReserveAsync(ICheckpoint leases) => await leases.SetAsync("lease/akka/n", "s-15000 0123 owner"u8.ToArray());

    private static async Task<Lease> HeldAsync(Node node, string name = "n")
    {
        var lease = node.Lease(name);
        Assert.True(await lease.Acquire());
        return lease;
    }
}
