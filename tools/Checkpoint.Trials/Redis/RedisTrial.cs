using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Text;

namespace Checkpoint.Trials.Redis;

/// <summary>A trial on three hosts that serve Redis clients, with TLS if it has certificates.</summary>
public abstract class RedisTrial(TrialOptions options) : Trial(options)
{
    private IReadOnlyList<TrialPlace> _places = [];
    private int _targets;

    protected string Password { get; } = RedisUser.NewPassword();

    protected virtual IReadOnlyList<int> Ports { get; } = LoopbackPorts.Free(TrialSite.Hosts);

    protected virtual IReadOnlyList<TrialPlace> Places => TrialPlace.WithEndpoints("redis", Ports);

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
        _places = Places;
        return CreateHosts(site, _places);
    }

    /// <summary>A new cluster for a promotion, which lasts until the end of the scope.</summary>
    /// <param name="redisPorts">One for each host.</param>
    protected async Task<TrialHost> StartSecondSiteAsync(IReadOnlyList<int> redisPorts)
    {
        _targets++;
        var site = Site.In($"second{_targets}").With("checkpoint.store.level=background", $"checkpoint.redis.users-file={UsersPath}");
        var hosts = TrialHost.Of(site, TrialPlace.WithEndpoints("redis", redisPorts)).Select(Own).ToList();
        await StartAsync(hosts);
        return hosts[0];
    }

    protected Task<string> PromoteAsync(TrialHost mirror, TrialHost target, params string[] choices) =>
        ProgramRun.TextOfAsync(target.Socket, [Tool, "mirror", "promote", "--data", mirror.Socket, "--timeout", "1m", .. choices], Cancel);

    /// <exception cref="IOException">The host does not take the connection, or refuses the login.</exception>
    protected async Task<RespClient> ConnectAsync(int host, string user = RedisUser.DefaultName, string? password = null)
    {
        Stream stream = await RespClient.OpenAsync(Ports[host], IPAddress.Parse(_places[host].Address));
        try
        {
            if (Options.Has("certificates"))
                stream = await SecureAsync(stream, _places[host].Address);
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

    /// <summary>Runs redis-benchmark with values of 64 bytes on 100,000 keys.</summary>
    /// <param name="server">Its options for the port and the password.</param>
    /// <returns>Commands per second.</returns>
    protected async Task<double> BenchmarkAsync(string[] server, string command, int connections, int depth, int requests)
    {
        string[] load = ["-c", $"{connections}", "-P", $"{depth}", "-n", $"{requests}", "-r", "100000", "-d", "64"];
        var table = await ProgramRun.TextOfAsync("", ["redis-benchmark", .. server, .. load, "--csv", "-t", command], Cancel);
        var row = table.Split('\n').Last(line => line.StartsWith($"\"{command}\"", StringComparison.Ordinal));
        return double.Parse(row.Split(',')[1].Trim('"'), CultureInfo.InvariantCulture);
    }

    private async Task<Stream> SecureAsync(Stream plain, string address)
    {
        var stream = new SslStream(plain);
        await stream.AuthenticateAsClientAsync(Options.Certificates.ForClientOf(address));
        return stream;
    }
}
