using System.Text;

namespace Checkpoint.Trials.Redis;

/// <summary>Three hosts that serve Redis clients, with one user.</summary>
public sealed class RedisHosts : IAsyncDisposable
{
    public RedisHosts(TrialSite site)
    {
        var users = Path.Combine(site.Directory, "redis-users");
        File.WriteAllText(users, new RedisUser("default", RedisUser.HashOf(Encoding.ASCII.GetBytes(Password)), [new("redis", true)]).Line);
        var ports = LoopbackPorts.Free(2 * TrialSite.Hosts);
        Ports = ports[TrialSite.Hosts..];
        Hosts = TrialHost.Of(site, [.. Ports.Select((port, index) => new TrialPlace("127.0.0.1", ports[index])
        {
            Settings = [$"checkpoint.redis.endpoint={port}", $"checkpoint.redis.users-file={users}"],
        })]);
    }

    public string Password { get; } = RedisUser.NewPassword();

    public IReadOnlyList<int> Ports { get; }

    public IReadOnlyList<TrialHost> Hosts { get; }

    public static Task StartAsync(IEnumerable<TrialHost> hosts, CancellationToken cancel) => Task.WhenAll(hosts.Select(host =>
    {
        host.Start();
        return host.ReadyAsync(cancel);
    }));

    public Task<RespClient> ConnectAsync(int host) => RespClient.ConnectAsync(Ports[host], Password);

    public async ValueTask DisposeAsync()
    {
        foreach (var host in Hosts)
            await host.DisposeAsync();
    }
}
