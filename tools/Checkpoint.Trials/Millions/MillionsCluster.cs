using System.Diagnostics;
using System.Globalization;
using Checkpoint.Client;
using Checkpoint.Trials.Limits;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Millions;

/// <summary>Three hosts for one stage of <see cref="MillionsTrial"/>, and what they say of themselves.</summary>
internal sealed class MillionsCluster : IAsyncDisposable
{
    private readonly HttpClient _http = new();
    private readonly int[] _ports = [.. LoopbackPorts.Free(TrialSite.Hosts)];
    private readonly TrialSite _site;
    private readonly LimitFigures _figures;

    /// <param name="isEmbedded">The first host runs in an application.</param>
    public MillionsCluster(TrialSite site, bool isEmbedded, LimitFigures figures)
    {
        (_site, _figures) = (site, figures);
        Hosts = TrialHost.Of(site, [.. TrialPlace.OnLoopback(TrialSite.Hosts).Select((place, index) => place with { Settings = [$"checkpoint.http.endpoint={_ports[index]}"] })]);
        if (isEmbedded)
            Hosts[0].Command = [Environment.ProcessPath!, "embedded"];
    }

    public IReadOnlyList<TrialHost> Hosts { get; }

    public string Directory => _site.Directory;

    /// <value>Of the largest host.</value>
    public long ResidentBytes => Hosts.Max(host => host.Usage.ResidentBytes);

    public async Task StartAsync(CancellationToken cancel)
    {
        System.IO.Directory.CreateDirectory(_site.Directory);
        foreach (var host in Hosts)
        {
            host.Start();
            await host.ReadyAsync(cancel);
        }

        if (await OneView.FaultAsync(Hosts, _site.StartPatience, cancel) is { } fault)
            throw new TrialException(fault);
    }

    public static ValueTask<CheckpointClient> ConnectAsync(TrialHost host, CancellationToken cancel) => CheckpointClient.ConnectAsync(LimitCluster.LocalTo(host), cancel);

    /// <summary>Of each host.</summary>
    public Task<double[]> MetricAsync(string name, CancellationToken cancel) => Task.WhenAll(_ports.Select(async port =>
    {
        var text = await _http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"), cancel);
        return double.Parse(text.Split('\n').Single(line => line.StartsWith($"{name} ", StringComparison.Ordinal))[name.Length..], CultureInfo.InvariantCulture);
    }));

    /// <summary>Checks that nobody was evicted since <paramref name="view"/>, and prints the longest pause.</summary>
    public async Task CheckHealthAsync(double view, CancellationToken cancel)
    {
        var (views, hosts) = (await MetricAsync("checkpoint_view_number", cancel), await MetricAsync("checkpoint_view_hosts", cancel));
        _figures.Check(views.All(number => number == view) && hosts.All(count => count == Hosts.Count), $"views {string.Join(' ', views)} of {hosts[0]} hosts; it was {view} at the start");
        var pauses = await MetricAsync("checkpoint_gc_pause_longest_seconds", cancel);
        _figures.Figure($"longest pause of the collector ({string.Join(", ", pauses.Select(pause => Math.Round(pause * 1000)))}), ms", pauses.Max() * 1000);
    }

    /// <summary>Waits up to a minute for the largest host to shrink to a size.</summary>
    public async Task CheckShrinksAsync(string when, double bytes, CancellationToken cancel)
    {
        for (var since = Stopwatch.StartNew(); ResidentBytes > bytes && since.Elapsed < TimeSpan.FromMinutes(1);)
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancel);
        var resident = ResidentBytes;
        _figures.Check(resident <= bytes, $"resident MiB {when}: {resident >> 20} (at most {(long)bytes >> 20})");
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (var host in Hosts)
            await host.DisposeAsync();
        foreach (var line in Hosts.Where(host => File.Exists(host.LogFile)).SelectMany(host => File.ReadLines(host.LogFile)).Where(line => line.Contains("Z ERROR ", StringComparison.Ordinal)).Take(10))
            _figures.Check(false, $"{line}");
    }
}
