using System.Diagnostics;
using System.Globalization;

namespace Checkpoint.Trials.Peers;

/// <summary>Measures with C clients: one process a measurement.</summary>
public sealed class NativeMeter(string program, TrialHost host, Func<PeerService, RedisServers> serversOf) : IPeerMeter
{
    public TimeSpan Duration { get; init; } = PeerOptions.Duration;

    public async Task<PeerSample> MeasureAsync(PeerRow row, PeerService service, string name, CancellationToken cancel)
    {
        using var process = Process.Start(new ProcessStartInfo(program, ArgumentsOf(row, service, name)) { RedirectStandardOutput = true })!;
        try
        {
            var output = await process.StandardOutput.ReadToEndAsync(cancel);
            await process.WaitForExitAsync(cancel);
            cancel.ThrowIfCancellationRequested(); // Ctrl-C ended the program, too.
            return process.ExitCode == 0
                ? PeerSample.Parse(output.Trim())
                : throw new TrialException($"{row.Name} on {service} ended with {process.ExitCode}: {output.Trim()}");
        }
        finally
        {
            process.Kill();
        }
    }

    private IReadOnlyList<string> ArgumentsOf(PeerRow row, PeerService service, string name) =>
    [
        service == PeerService.Checkpoint ? "checkpoint" : "redis",
        service switch
        {
            PeerService.Checkpoint => host.Socket,
            PeerService.RedisSocket => serversOf(service).Socket,
            _ => Number(serversOf(service).Port),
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
