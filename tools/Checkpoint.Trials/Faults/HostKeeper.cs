namespace Checkpoint.Trials.Faults;

/// <summary>Starts hosts again as soon as they have ended, as a service manager does.</summary>
/// <param name="wrongEnd">Is told of each that ended as none should.</param>
public sealed class HostKeeper(IReadOnlyList<TrialHost> hosts, Action<string> wrongEnd) : IAsyncDisposable
{
    private const int Left = 0;
    private const int LeftOut = 3;
    private const int StartFailed = 4;
    private const int Killed = 128 + 9;

    /// <summary>By SIGTERM, before its runtime had started.</summary>
    private const int Terminated = 128 + 15;

    private static readonly TimeSpan ReturnPatience = TimeSpan.FromMinutes(3);

    private readonly CancellationTokenSource _over = new();
    private readonly Dictionary<TrialHost, SemaphoreSlim> _gates = hosts.ToDictionary(host => host, _ => new SemaphoreSlim(1));
    private Task _work = Task.CompletedTask;
    private volatile bool _mayFailToStart;

    public void Begin() => _work = Task.WhenAll(hosts.Select(KeepAsync));

    /// <summary>From now on the host stays as it is when it has ended.</summary>
    public Task HoldAsync(TrialHost host, CancellationToken cancel) => _gates[host].WaitAsync(cancel);

    public void Release(TrialHost host) => _gates[host].Release();

    /// <summary>Who starts without a journal that can be written ends, and is started again.</summary>
    public void ExpectFailedStarts() => _mayFailToStart = true;

    /// <summary>For who holds it.</summary>
    public void StartAgain(TrialHost host)
    {
        if (host.ExitCode is not (Left or LeftOut or Killed or Terminated) && !(host.ExitCode == StartFailed && _mayFailToStart))
            wrongEnd(string.Create(CultureInfo.InvariantCulture, $"{host.Name} has ended with {host.ExitCode}; see {host.LogFile}"));
        host.Start();
    }

    /// <summary>Ends when all hosts serve in one view and hold everything.</summary>
    /// <exception cref="TrialException">They do not come together.</exception>
    public async Task AllServeAsync(CancellationToken cancel)
    {
        var obstacle = await Wait.UntilAsync(async () =>
        {
            var whole = hosts.All(host => host.IsReady) ? await ClusterView.WholeAsync(hosts, cancel) : [];
            return whole.Count == hosts.Count ? null : "a host does not become ready";
        }, ReturnPatience, cancel);
        if (obstacle is not null)
            throw new TrialException(await ClusterView.DisagreementAsync(hosts, TimeSpan.Zero, cancel) ?? obstacle);
        _mayFailToStart = false;
    }

    public async ValueTask DisposeAsync()
    {
        await _over.EndAsync(_work);
        foreach (var gate in _gates.Values)
            gate.Dispose();
    }

    private async Task KeepAsync(TrialHost host)
    {
        while (true)
        {
            await host.EndedAsync(_over.Token);
            await HoldAsync(host, _over.Token);
            try
            {
                if (host.ExitCode is not null)
                    StartAgain(host);
            }
            finally
            {
                Release(host);
            }
        }
    }
}
