using System.Diagnostics;
using System.Globalization;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Client;

[Trait("Category", "Long")]
public sealed class MembershipSpecs
{
    [Fact(DisplayName = "The fake service has one member, and a stream ends by cancellation or with its client")]
    public async Task Fake()
    {
        await using var service = new FakeCheckpointService();
        var client = await service.ConnectAsync();
        using var stop = new CancellationTokenSource();
        await using IAsyncEnumerator<MembershipChange> one = client.MembershipChangesAsync(stop.Token).GetAsyncEnumerator(), other = client.MembershipChangesAsync().GetAsyncEnumerator();
        Assert.True(Assert.Single((await NextAsync(one)).Joined).IsLocal);
        Assert.Empty((await NextAsync(other)).Left);
        var (cancelled, closed) = (NextAsync(one), NextAsync(other));

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await client.DisposeAsync();
        Assert.Equal(AisStatus.BadHandle, (await Assert.ThrowsAsync<CheckpointException>(() => closed)).Status);
    }

    [Fact(DisplayName = "A killed host leaves and joins again in the stream of .NET, and the C sample's standby counts on")]
    public async Task Failover()
    {
        await using var cluster = HostCluster.Of(3);
        var hosts = await cluster.StartAllAsync();
        await using var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions { SocketPath = cluster.SocketPath(0) });
        await using var changes = client.MembershipChangesAsync().GetAsyncEnumerator();
        var all = await NextAsync(changes);
        while (all.Members.Count < 3)
            all = await NextAsync(changes);
        var local = Assert.Single(await client.GetMembersAsync(), member => member.IsLocal);
        Assert.Equal(("node1", "127.0.0.1"), (local.ToString(), local.Address));
        Assert.InRange(local.BootTime, DateTimeOffset.UnixEpoch.AddDays(1), TimeProvider.System.GetUtcNow());

        var program = Path.Combine(cluster.Directory, "standby");
        await NativeBuild.CompileAsync(program, Repository.PathOf("samples/c/standby.c"), Repository.PathOf("samples/c/ais.c"), "-lSaCkpt", "-lSaClm");
        using var active = new Sample(program, cluster.SocketPath(2));
        await active.AfterAsync("3");
        using var standby = new Sample(program, cluster.SocketPath(1));
        await standby.AfterAsync("standby");
        hosts[2].Kill();

        var left = Assert.Single((await NextAsync(changes)).Left);
        Assert.Equal("node3", left.Name);
        Assert.Equal("has left", await standby.AfterAsync("safNode=node3,safCluster=checkpoint "));
        var continued = int.Parse(await standby.AfterAsync("active from "), CultureInfo.InvariantCulture);
        await cluster.Start(2).ReadyAsync();
        var joined = Assert.Single((await NextAsync(changes)).Joined);
        Assert.Equal((left.Id, changes.Current.View), (joined.Id, joined.InitialView));
        var printed = 3 + (await active.RestAsync()).Count(letter => letter == '\n');
        Assert.InRange(continued, printed, printed + 1);
    }

    private static async Task<MembershipChange> NextAsync(IAsyncEnumerator<MembershipChange> changes)
    {
        Assert.True(await changes.MoveNextAsync().AsTask().WaitAsync(HostUnderTest.Patience));
        return changes.Current;
    }

    private sealed class Sample(string program, string socket) : IDisposable
    {
        private readonly Process _process = Process.Start(new ProcessStartInfo(program)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            KillOnParentExit = true,
            Environment = { ["CHECKPOINT_SOCKET"] = socket },
        })!;

        /// <summary>The rest of the next line that begins so.</summary>
        public async Task<string> AfterAsync(string start)
        {
            using var limit = new CancellationTokenSource(HostUnderTest.Patience, TimeProvider.System);
            while (await _process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
                if (line.StartsWith(start, StringComparison.Ordinal))
                    return line[start.Length..];
            throw new InvalidOperationException(await _process.StandardError.ReadToEndAsync());
        }

        public Task<string> RestAsync() => _process.StandardOutput.ReadToEndAsync().WaitAsync(HostUnderTest.Patience);

        public void Dispose()
        {
            _process.Kill();
            _process.Dispose();
        }
    }
}
