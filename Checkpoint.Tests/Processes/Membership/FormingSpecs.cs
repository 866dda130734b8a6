using Checkpoint.Host.Lifecycle;

namespace Checkpoint.Tests.Processes;

/// <summary>Real hosts become one cluster whichever of them are there and in whatever order they come.</summary>
public sealed class FormingSpecs
{
    [Fact(DisplayName = "With the first seed down the others form the cluster; it comes in later, and so does each when all have been killed")]
    [Trait("Category", "Release")]
    public async Task First_seed_down()
    {
        await using var cluster = HostCluster.Of(3);
        var (b, c) = (cluster.Start(1), cluster.Start(2));
        await Task.WhenAll(b.ReadyAsync(), c.ReadyAsync());
        var a = cluster.Start(0);
        await a.ReadyAsync();

        foreach (var host in new[] { a, b, c })
            host.Kill();
        foreach (var host in new[] { a, b, c })
            await host.ExitCodeAsync();
        var again = new[] { 2, 1, 0 }.Select(index => cluster.Start(index)).ToList();
        await Task.WhenAll(again.Select(host => host.ReadyAsync()));

        Assert.Single(again, host => host.Log.Any(line => line.Contains("it forms the cluster", StringComparison.Ordinal)));
        Assert.All(again, host => Assert.DoesNotContain(host.Log, line => line.Contains("restarting inside this process", StringComparison.Ordinal)));
        foreach (var host in again)
        {
            host.Term();
            Assert.True(await host.ExitCodeAsync() == ExitCode.Left, host.Tail());
        }
    }

    [Fact(DisplayName = "A host whose view may live elsewhere waits for it, says so, and serves nothing of its own; when the view answers it comes in")]
    [Trait("Category", "Long")]
    public async Task View_may_live()
    {
        await using var cluster = HostCluster.Of(2);
        var a = cluster.Start(0);
        await a.ReadyAsync();
        a.Pause();
        HostUnderTest b;
        try
        {
            b = cluster.Start(1);
            await b.LineAsync("word of whom it waits for", line => line.Contains($"names hosts that may live: {a.Address}", StringComparison.Ordinal));
        }
        finally
        {
            a.Resume();
        }

        await b.ReadyAsync();
        Assert.DoesNotContain(b.Log, line => line.Contains("it forms the cluster", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A host with an empty journal of its own, and one with another memory-max, are refused with a line that says why: exit code 2")]
    [Trait("Category", "Long")]
    public async Task Own_journal()
    {
        await using var cluster = HostCluster.Of(3);
        var a = cluster.Start(0);
        await a.ReadyAsync();
        var b = cluster.Start(1, $"checkpoint.journal.file={cluster.Directory}/own.db");
        Assert.True(await b.ExitCodeAsync() == ExitCode.BadConfiguration, b.Tail());
        Assert.Contains(b.Log, line => line.Contains("not ready: checkpoint.journal: this host's journal", StringComparison.Ordinal));
        // One after the other: hosts that start at once ask each other, too, and either may be the one that the other differs from.
        var c = cluster.Start(2, "checkpoint.replication.memory-max=1 GiB");
        Assert.True(await c.ExitCodeAsync() == ExitCode.BadConfiguration, c.Tail());
        Assert.Contains(c.Log, line => line.Contains("not ready: checkpoint.replication.memory-max is 1073741824 B here and", StringComparison.Ordinal));
        Assert.DoesNotContain(b.Log.Concat(c.Log), line => line.StartsWith("ready ", StringComparison.Ordinal));
        Assert.False(a.HasEnded);
    }

    [Fact(DisplayName = "A host that the others removed while it started begins anew in the same process, and comes in")]
    [Trait("Category", "Long")]
    public async Task Removed_while_it_starts()
    {
        for (var attempt = 1; !await TryRemoveWhileItStartsAsync(); attempt++)
            Assert.True(attempt < 4, "four times the newcomer was in a view before it could be paused");
    }

    /// <returns>False when the pause came too late. The leader makes a newcomer a full member at its next look, and that may be a moment after the welcome.</returns>
    private static async Task<bool> TryRemoveWhileItStartsAsync()
    {
        await using var cluster = HostCluster.Of(2);
        cluster.Settings.AddRange(["checkpoint.views.remove-stranger-after=1s", "akka.cluster.leader-actions-interval=3s"]);
        var a = cluster.Start(0);
        await a.ReadyAsync();
        var b = cluster.Start(1);
        await b.LineAsync("word of Akka's cluster", line => line.Contains("Welcome from", StringComparison.Ordinal));
        b.Pause();
        try
        {
            await a.LineAsync("word that it is removed", line => line.Contains("is in no serving view: downing it", StringComparison.Ordinal));
        }
        finally
        {
            b.Resume();
        }

        if (a.Log.Any(line => line.Contains("adopted view 2", StringComparison.Ordinal)))
            return false;

        await b.ReadyAsync();
        Assert.Single(b.Log, line => line.Contains("restarting inside this process", StringComparison.Ordinal));
        foreach (var host in new[] { b, a })
        {
            host.Term();
            Assert.True(await host.ExitCodeAsync() == ExitCode.Left, host.Tail());
        }

        return true;
    }
}
