using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Real hosts with Redis endpoints, and the user "default", who writes the checkpoints "zero" and "one".</summary>
public sealed class RedisCluster(int size) : IAsyncDisposable
{
    public const string Password = "a-test-password";

    public HostCluster Hosts { get; } = HostCluster.Of(size);

    public IReadOnlyList<int> Ports { get; } = HostCluster.FreePorts(size);

    public string Users => Path.Combine(Hosts.Directory, "users");

    public async Task<HostUnderTest> StartAsync(int index, params string[] settings)
    {
        if (!File.Exists(Users))
            await SetUserAsync("default", Password, "write:zero", "write:one");
        var host = Hosts.Start(index, [$"checkpoint.redis.endpoint={Ports[index]}", $"checkpoint.redis.users-file={Users}", .. settings]);
        await host.ReadyAsync();
        return host;
    }

    public Task SetUserAsync(string name, string password, params string[] rights) => RedisUsers.SetAsync(Users, name, password, rights);

    public Task<RespClient> ConnectAsync(int index = 0, string user = "default") => RespClient.ConnectAsync(Ports[index], user, Password);

    /// <summary>Runs the command line at the first host.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var run = await CliRun.OfAsync([.. arguments, "--socket", Hosts.SocketPath(0), "--timeout", "60s"]);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }

    public ValueTask DisposeAsync() => Hosts.DisposeAsync();
}

/// <summary>One host with low limits, for the specs of this collection.</summary>
[CollectionDefinition(Name)]
public sealed class SharedRedisHost : IAsyncLifetime, ICollectionFixture<SharedRedisHost>
{
    public const string Name = "RedisSpecs";

    public static IReadOnlyList<string> LowLimits { get; } =
    [
        "checkpoint.redis.connections-max=30",
        "checkpoint.redis.request-max=2MiB",
        "checkpoint.redis.unread-max=24MiB",
        "checkpoint.redis.script-memory-max=4MiB",
        "checkpoint.redis.script-instructions-max=1000000",
    ];

    public RedisCluster Cluster { get; } = new(1);

    public Task InitializeAsync() => Cluster.StartAsync(0, [.. LowLimits]);

    public Task DisposeAsync() => Cluster.DisposeAsync().AsTask();
}

internal static class RespText
{
    /// <summary>Sends the commands as one pipeline. Commands and replies have "; " between them.</summary>
    public static async Task<string> SayAsync(this RespClient client, string commands) =>
        string.Join("; ", await client.PipelineAsync([.. commands.Split("; ").Select(command => command.Split(' '))]));

    public static async Task<string> ReadAsync(this RespClient client, int count)
    {
        List<RespValue> replies = [];
        while (replies.Count < count)
            replies.Add(await client.ReadAsync());
        return string.Join("; ", replies);
    }

    public static Task ExpectEndAsync(this RespClient client) => Assert.ThrowsAnyAsync<IOException>(client.ReadAsync);
}
