using Checkpoint.Client;

namespace Checkpoint.Trials;

/// <summary>Three hosts on loopback that are ready, and are killed when this is disposed of.</summary>
public sealed class TrialCluster : IAsyncDisposable
{
    private TrialCluster(TrialSite site) => Hosts = TrialHost.Of(site);

    public IReadOnlyList<TrialHost> Hosts { get; }

    /// <param name="name">Of its folder in the site's.</param>
    public static async Task<TrialCluster> StartAsync(TrialSite site, string name, CancellationToken cancel)
    {
        var own = new TrialSite(Path.Combine(site.Directory, name), site.HostCommand, site.ConfigFile);
        Directory.CreateDirectory(own.Directory);
        var cluster = new TrialCluster(site with { Directory = own.Directory, Journal = own.Journal });
        try
        {
            foreach (var host in cluster.Hosts)
                host.Start();
            await Task.WhenAll(cluster.Hosts.Select(host => host.ReadyAsync(cancel)));
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>To the first host's local socket.</summary>
    public async Task<CheckpointClient> ConnectAsync(CancellationToken cancel) =>
        await CheckpointClient.ConnectAsync(new() { Transport = ClientTransport.Socket, SocketPath = Hosts[0].Socket }, cancel);

    public async ValueTask DisposeAsync()
    {
        foreach (var host in Hosts)
            await host.DisposeAsync();
    }
}
