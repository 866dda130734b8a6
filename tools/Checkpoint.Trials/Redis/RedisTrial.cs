using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Checkpoint.Trials.Redis;

/// <summary>A trial on three hosts that serve Redis clients, with TLS if it has certificates.</summary>
public abstract class RedisTrial(TrialOptions options) : Trial(options)
{
    protected string Password { get; } = RedisUser.NewPassword();

    protected IReadOnlyList<int> Ports { get; } = LoopbackPorts.Free(TrialSite.Hosts);

    protected string UsersPath => Path.Combine(Site.Directory, "redis-users");

    /// <summary>The lines of the users file.</summary>
    protected virtual IEnumerable<string> Users => [LineOf(RedisUser.DefaultName, "redis")];

    protected string LineOf(string user, params string[] databases) =>
        new RedisUser(user, RedisUser.HashOf(Encoding.ASCII.GetBytes(Password)), [.. databases.Select(name => new RedisGrant(name, true))]).Line;

    protected Task StartHostsAsync(params string[] settings) => StartAsync(CreateRedisHosts(Site.With(settings)));

    protected IReadOnlyList<TrialHost> CreateRedisHosts(TrialSite site)
    {
        File.WriteAllLines(UsersPath, Users);
        site = site.With($"checkpoint.redis.users-file={UsersPath}");
        if (Options.Has("certificates"))
            site = site.With($"checkpoint.redis.certificate={Options.Certificates.FileOf("node")}");
        return CreateHosts(site, TrialPlace.WithEndpoints("redis", Ports));
    }

    /// <exception cref="IOException">The host does not take the connection, or refuses the login.</exception>
    protected async Task<RespClient> ConnectAsync(int host, string user = RedisUser.DefaultName, string? password = null)
    {
        Stream stream = await RespClient.OpenAsync(Ports[host]);
        try
        {
            if (Options.Has("certificates"))
                stream = await SecureAsync(stream);
            var client = new RespClient(stream);
            var reply = await client.CallAsync("AUTH", user, password ?? Password);
            return reply.Kind == '-' ? throw new IOException($"{reply}") : client;
        }
        catch (Exception refused) when (refused is IOException or AuthenticationException)
        {
            await stream.DisposeAsync();
            throw new IOException(refused.Message, refused);
        }
    }

    private async Task<Stream> SecureAsync(Stream plain)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(Options.Certificates.FileOf("authority"));
        var stream = new SslStream(plain);
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = "127.0.0.1", CertificateChainPolicy = trust });
        return stream;
    }
}
