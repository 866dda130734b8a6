using System.Net;
using System.Text;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>
/// Real Redis servers on loopback, each on a <see cref="FakeRedisHost"/>, with the default user of <see cref="RedisCluster"/> and
/// the limits of <see cref="SharedRedisHost"/>. Time stands still until a test advances it.
/// </summary>
internal sealed class FakeRedisCluster : IDisposable
{
    /// <summary>Hashing a password is slow on purpose, so all clusters share the result.</summary>
    private static readonly RedisUser DefaultUser = new(
        RedisUser.DefaultName,
        RedisUser.HashOf(Encoding.ASCII.GetBytes(RedisCluster.Password)),
        [RedisGrant.Parse("write:zero"), RedisGrant.Parse("write:one")]);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");
    private readonly List<RedisServer> _servers;

    /// <param name="settings">They override the low limits.</param>
    public FakeRedisCluster(int size = 1, params string[] settings)
    {
        File.WriteAllLines(Users, [DefaultUser.Line]);
        File.SetUnixFileMode(Users, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        var configuration = ConfigurationOf(settings);
        var options = ReadOptions(configuration);
        var inFlightMaxBytes = configuration.GetByteSize("checkpoint.sessions.in-flight-max")!.Value;
        Hosts = [.. Enumerable.Range(0, size).Select(_ => new FakeRedisHost(Content, inFlightMaxBytes))];
        _servers = [.. Hosts.Select(host => StartServer(host, options))];
        Ports = [.. _servers.Select(server => server.Address.Port)];
        foreach (var host in Hosts)
            foreach (var other in _servers.Where(server => server.Host != host))
                host.Others[other.Host.Self] = other;
    }

    public FakeContent Content { get; } = new();

    public IReadOnlyList<FakeRedisHost> Hosts { get; }

    public IReadOnlyList<RedisServer> Servers => _servers;

    public IReadOnlyList<int> Ports { get; }

    public string Users => Path.Combine(_directory.FullName, "users");

    public Task SetUserAsync(string name, string password, params string[] rights) => RedisUsers.SetAsync(Users, name, password, rights);

    /// <summary>Changes the file with the command line, and ends when the servers have read it.</summary>
    public async Task LimitAsync(params string[] arguments)
    {
        var run = await CliRun.OfAsync(["users", "limit", Users, .. arguments]);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        await AdvanceAsync(TimeSpan.FromSeconds(1));
    }

    public Task<RespClient> ConnectAsync(int index = 0, string user = RedisUser.DefaultName) =>
        RespClient.ConnectAsync(Ports[index], user, RedisCluster.Password);

    /// <summary>Sends commands, and ends when the first server has read them. Its first reply is that to a PING before them.</summary>
    public async Task SendUnansweredAsync(RespClient client, string commands)
    {
        // A server counts a PING at once, but holds its reply back until the commands that it has read with it are answered.
        var counters = _servers[0].Counters;
        var before = counters[RedisCount.Commands];
        await client.SendAsync(string.Concat($"PING; {commands}".Split("; ").Select(command => $"{command}\r\n")));
        await Eventually.TrueAsync("the server reads", () => Task.FromResult(counters[RedisCount.Commands] > before));
    }

    /// <summary>Of the first host, each as "user command count".</summary>
    public IEnumerable<string> Refusals => _servers[0].Refusals().Rows.Select(row => $"{row.User} {row.Command} {row.Count}");

    /// <summary>By the first host.</summary>
    public long CommandsAnswered => _servers[0].Counters[RedisCount.Commands];

    /// <summary>Advances all clocks, rounded up to whole ticks of the servers, and ends when the servers have done what was due.</summary>
    public async Task AdvanceAsync(TimeSpan time)
    {
        for (var left = time; left > TimeSpan.Zero; left -= RedisServer.TickInterval)
        {
            Content.Clock.Advance(RedisServer.TickInterval);
            foreach (var host in Hosts)
                await host.Clock.TickAsync();
        }
    }

    /// <summary>For an effect that a server may put off to a later tick, because the connection is busy.</summary>
    public async Task AdvanceUntilAsync(Task effect)
    {
        while (!effect.IsCompleted)
            await AdvanceAsync(RedisServer.TickInterval);
        await effect;
    }

    /// <summary>For a command that waits for the lease. It lets time pass slowly, so that no other limit is reached first.</summary>
    public Task PollUntilAsync(Task effect) => Eventually.TrueAsync("the reply", () =>
    {
        Hosts[0].Clock.Advance(TimeSpan.FromMilliseconds(1));
        return Task.FromResult(effect.IsCompleted);
    });

    /// <summary>Holds the first host's commits from now on, and ends when it has begun one for this command.</summary>
    /// <param name="command">Only one, because a connection that runs on the thread pool may split a pipeline among commits.</param>
    /// <returns>What releases them.</returns>
    public async Task<TaskCompletionSource> HoldCommitAsync(RespClient client, string command)
    {
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var before = Hosts[0].Commits.Count;
        Hosts[0].CommitDelay = release.Task;
        await client.SendAsync($"{command}\r\n");
        await Eventually.TrueAsync("the commit begins", () => Task.FromResult(Hosts[0].Commits.Count > before));
        return release;
    }

    public void Dispose()
    {
        _servers.ForEach(server => server.Dispose());
        foreach (var host in Hosts)
            host.Dispose();
        _directory.Delete(recursive: true);
    }

    private static RedisServer StartServer(FakeRedisHost host, RedisOptions options)
    {
        var listener = RedisServer.Bind(options.Endpoint);
        var bound = (IPEndPoint)listener.LocalEndPoint!;
        return new(listener, new($"{bound.Address}", bound.Port), options, host);
    }

    private Config ConfigurationOf(string[] more)
    {
        string[] settings =
            ["checkpoint.redis.endpoint=0", $"checkpoint.redis.users-file=\"{Users}\"", .. SharedRedisHost.LowLimits, .. more];
        return ConfigurationFactory.ParseString(string.Join('\n', settings)).WithFallback(CheckpointReference.Defaults());
    }

    /// <summary>The host's own reader makes the options, so the tests also show that each setting reaches the server.</summary>
    private static RedisOptions ReadOptions(Config configuration)
    {
        List<string> faults = [];
        var options = HostOptions.Read(new OptionsReader(configuration, faults));
        Assert.DoesNotContain(faults, fault => fault.StartsWith("checkpoint.redis.", StringComparison.Ordinal));
        return options.Redis!;
    }
}
