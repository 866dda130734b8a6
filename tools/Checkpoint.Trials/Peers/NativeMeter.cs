namespace Checkpoint.Trials.Peers;

/// <summary>Measures with C clients: one process a measurement.</summary>
public sealed class NativeMeter(string program, TrialHost host, Func<PeerService, RedisServers>? serversOf = null) : IPeerMeter
{
    public TimeSpan Duration { get; init; } = PeerOptions.Duration;

    public async Task<PeerSample> MeasureAsync(PeerRow row, PeerService service, string name, CancellationToken cancel) =>
        PeerSample.Parse(await ProgramRun.TextOfAsync("", [program, .. ArgumentsOf(row, service, name)], cancel));

    private IReadOnlyList<string> ArgumentsOf(PeerRow row, PeerService service, string name) =>
    [
        service == PeerService.Checkpoint ? "checkpoint" : "redis",
        service switch
        {
            PeerService.Checkpoint => host.Socket,
            PeerService.RedisSocket => serversOf!(service).Socket,
            _ => Number(serversOf!(service).Port),
        },
        name,
        row.Operation switch
        {
            PeerOperation.SyncWrite => "sync-write",
            PeerOperation.AsyncWrite => "async-write",
            PeerOperation.Read or PeerOperation.UncachedRead => "read",
            PeerOperation.Mix => "mix",
            _ => "create",
        },
        Number(row.Bytes),
        Number(row.Clients),
        Number((int)Duration.TotalMilliseconds),
        .. row.SharesHandle ? ["threads"] : Array.Empty<string>(),
    ];

    private static string Number(int number) => number.ToString(CultureInfo.InvariantCulture);
}
