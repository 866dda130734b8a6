using System.Text;

namespace Checkpoint.Trials.Redis;

/// <summary>A trial on three hosts that serve Redis clients, with one user.</summary>
public abstract class RedisTrial(TrialOptions options) : Trial(options)
{
    protected string Password { get; } = RedisUser.NewPassword();

    protected IReadOnlyList<int> Ports { get; } = LoopbackPorts.Free(TrialSite.Hosts);

    protected Task StartHostsAsync(params string[] settings)
    {
        var users = Path.Combine(Site.Directory, "redis-users");
        File.WriteAllText(users, new RedisUser("default", RedisUser.HashOf(Encoding.ASCII.GetBytes(Password)), [new("redis", true)]).Line);
        var site = Site.With([$"checkpoint.redis.users-file={users}", .. settings]);
        return StartAsync(CreateHosts(site, TrialPlace.WithEndpoints("redis", Ports)));
    }

    protected Task<RespClient> ConnectAsync(int host) => RespClient.ConnectAsync(Ports[host], Password);
}
