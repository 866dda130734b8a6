using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>A database goes on with other connections while the commit of a full batch is in flight.</summary>
public sealed class RedisOverlapTests : IDisposable
{
    /// <summary>More than one batch, so the rest of them waits behind the commit.</summary>
    private const int Increments = 150;

    private readonly FakeRedisCluster _cluster = new();
    private readonly List<RespClient> _clients = [];

    private FakeRedisHost Host => _cluster.Hosts[0];

    private static string AllIncrements => string.Join("; ", Enumerable.Range(1, Increments).Select(number => $":{number}"));

    public void Dispose()
    {
        _clients.ForEach(client => client.Dispose());
        _cluster.Dispose();
    }

    [Fact(DisplayName = "Another connection overtakes a full commit, and the commit's own connection does not")]
    public async Task Order()
    {
        var pipelining = await ConnectAsync();
        var other = await ConnectAsync();
        var release = await HoldFullCommitAsync(pipelining);

        Assert.Equal("+OK", await other.SayAsync("SET other 1"));
        Assert.Equal("*[$(nil), $(nil)]", await other.SayAsync("MGET n last"));

        release.SetResult();
        Assert.Equal($"{AllIncrements}; :1", await pipelining.ReadAsync(Increments + 1));
    }

    [Fact(DisplayName = "A command that reads a key of a commit in flight waits for it, and so does not make it fail")]
    public async Task Same_key()
    {
        var pipelining = await ConnectAsync();
        var other = await ConnectAsync();
        var watcher = await ConnectAsync();
        var release = await HoldFullCommitAsync(pipelining);
        await other.SendAsync("INCRBY n 0\r\nSTRLEN other\r\n");
        await Eventually.TrueAsync("INCRBY is queued", async () => (await watcher.SayAsync("CLIENT LIST")).Contains("cmd=strlen"));

        await PassTimeAsync();
        Assert.Equal(2, Host.Commits.Count);
        release.SetResult();

        Assert.Equal(":100; :0", await other.ReadAsync(2));
        Assert.Equal($"{AllIncrements}; :1", await pipelining.ReadAsync(Increments + 1));
    }

    [Theory(DisplayName = "A write of a client that has given up does not replace a later one, although its commit is late")]
    [InlineData("SET n later", "+OK", "$later")]
    [InlineData("DEL n", ":1", "$(nil)")]
    [InlineData("FLUSHDB", "+OK", "$(nil)")]
    public async Task Abandoned(string later, string answer, string value)
    {
        var impatient = await ConnectAsync();
        var release = await HoldFullCommitAsync(impatient, command: "SET n 0");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(2));
        impatient.Dispose();
        var other = await ConnectAsync();

        var reply = other.SayAsync(later);
        await PassTimeAsync();
        release.SetResult();

        Assert.Equal(answer, await reply);
        await Eventually.TrueAsync("the late commit ends", async () => !(await other.SayAsync("CLIENT LIST")).Contains("cmd=append"));
        Assert.Equal(value, await other.SayAsync("GET n"));
    }

    [Theory(DisplayName = "If a full commit conflicts or is refused, its commands run again in their order, and none counts twice")]
    [InlineData(AisStatus.FailedOperation)]
    [InlineData(AisStatus.NoMemory)]
    public async Task Failed_commit(AisStatus status)
    {
        var pipelining = await ConnectAsync();
        var other = await ConnectAsync();
        var release = await HoldFullCommitAsync(pipelining, status);
        Assert.Equal("+OK", await other.SayAsync("SET other 1"));

        release.SetResult();

        Assert.Equal($"{AllIncrements}; :1", await pipelining.ReadAsync(Increments + 1));
    }

    [Fact(DisplayName = "Full commits that keep conflicting ask for priority, as others do")]
    public async Task Priority()
    {
        var pipelining = await ConnectAsync();
        var release = await HoldFullCommitAsync(pipelining, AisStatus.FailedOperation);
        Host.CommitFailure = AisStatus.FailedOperation;

        release.SetResult();

        await Eventually.TrueAsync("a request for priority", () => Task.FromResult(Host.Commits.Any(commit => commit.AsksPriority)));
        Assert.StartsWith("-TRYAGAIN nothing was applied, because others keep changing", await pipelining.ReadAsync(Increments + 1));
    }

    [Fact(DisplayName = "After the TRYAGAIN of a full commit, nothing of its pipeline is applied")]
    public async Task Try_again()
    {
        var pipelining = await ConnectAsync();
        var release = await HoldFullCommitAsync(pipelining, AisStatus.TryAgain);

        release.SetResult();

        Assert.Matches($"^(-TRYAGAIN [^;]*(; )?){{{Increments + 1}}}$", await pipelining.ReadAsync(Increments + 1));
        Assert.Equal("*[$(nil), $(nil)]", await pipelining.SayAsync("MGET n last"));
    }

    /// <summary>Waiting has no event. These round trips give a commit that does not wait the time to show itself.</summary>
    private async Task PassTimeAsync()
    {
        var watcher = await ConnectAsync();
        for (var trip = 0; trip < 100; trip++)
            Assert.Equal("+PONG", await watcher.SayAsync("PING"));
    }

    /// <summary>Sends the increments and an APPEND, and holds only the commit of their first batch.</summary>
    /// <param name="failure">How that commit is to end, unless it is applied.</param>
    /// <returns>What releases it.</returns>
    private async Task<TaskCompletionSource> HoldFullCommitAsync(RespClient client, AisStatus? failure = null, string command = "INCR n")
    {
        var watcher = await ConnectAsync();
        var gathering = await _cluster.HoldCommitAsync(await ConnectAsync(), "SET first 1");
        await client.SendAsync($"{string.Concat(Enumerable.Repeat($"{command}\r\n", Increments))}APPEND last x\r\n");
        await Eventually.TrueAsync("all are queued", async () => (await watcher.SayAsync("CLIENT LIST")).Contains("cmd=append"));

        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Host.CommitDelay = release.Task;
        Host.CommitFailure = failure;
        gathering.SetResult();
        await Eventually.TrueAsync("the full commit begins", () => Task.FromResult(Host.Commits.Count == 2));
        Host.CommitDelay = Task.CompletedTask;
        Host.CommitFailure = null;
        return release;
    }

    private async Task<RespClient> ConnectAsync()
    {
        var client = await _cluster.ConnectAsync();
        _clients.Add(client);
        return client;
    }
}
