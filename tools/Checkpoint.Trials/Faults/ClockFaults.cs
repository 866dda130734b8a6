using System.Diagnostics;
using System.Globalization;
using Checkpoint.Client;

namespace Checkpoint.Trials.Faults;

/// <summary>
/// A host's clock is set, there and back. By the host's own fault <c>clock-offset</c>: the machine has one clock, and it is not this trial's to set.
/// </summary>
public sealed class ClockFaults(Random random)
{
    /// <summary>Sections live for seconds here, so they expire much too early, or late.</summary>
    public static readonly TimeSpan ShiftMax = Promises.Judges.ClockShiftMax;

    private static readonly TimeSpan LengthMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public FaultKind Kind => new("clock", FaultPart.Clock, 0, Shift);

    private Fault Shift(IReadOnlyList<TrialHost> whole)
    {
        var (host, shift, length) = (whole[random.Next(whole.Count)], ShiftMax * ((2 * random.NextDouble()) - 1), LengthMax * random.NextDouble());
        var text = string.Create(CultureInfo.InvariantCulture, $"the clock of {host.Name} set by {shift.TotalSeconds:+0.0;-0.0} s and back");
        return new Fault(text, cancel => SetAsync(host, shift, cancel), async cancel =>
        {
            await Task.Delay(length, TimeProvider.System, cancel);
            await SetAsync(host, TimeSpan.Zero, cancel);
        })
        {
            Hosts = [host], ClockShift = shift.Duration(),
        };
    }

    /// <summary>What else goes wrong may cost the cluster this host just now: then its next run is asked.</summary>
    private static async Task SetAsync(TrialHost host, TimeSpan shift, CancellationToken cancel)
    {
        var milliseconds = ((int)shift.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
        for (var since = Stopwatch.StartNew(); ; await Task.Delay(Pause, TimeProvider.System, cancel))
        {
            try
            {
                await using var client = await CheckpointClient.ConnectAsync(
                    new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Socket, ClientName = "trial-clock" }, cancel);
                await client.Calls.CallAsync(new SessionProtocol.InjectFault("clock-offset", milliseconds), cancel);
                return;
            }
            catch (CheckpointException) when (since.Elapsed < Patience)
            {
                // Asked again after the pause.
            }
        }
    }
}
