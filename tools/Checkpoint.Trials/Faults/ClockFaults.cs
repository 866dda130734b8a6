namespace Checkpoint.Trials.Faults;

/// <summary>
/// A host's clock is set, there and back. By the host's own fault <c>clock-offset</c>: the machine has one clock, and it is not this trial's to set.
/// </summary>
public sealed class ClockFaults(Random random)
{
    /// <summary>Sections live for seconds here, so they expire much too early, or late.</summary>
    private static readonly double ShiftMaxSeconds = Promises.Judges.ClockShiftMax.TotalSeconds;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public FaultKind Kind => new("clock", FaultPart.Clock, 0, whole => Shift(random.Pick(whole)));

    private Fault Shift(TrialHost host)
    {
        var shift = random.Seconds(-ShiftMaxSeconds, ShiftMaxSeconds);
        var text = $"the clock of {host.Name} set by {shift.TotalSeconds:+0.0;-0.0} s";
        var fault = Fault.Lasting(
            text, random.Seconds(0, 2), cancel => SetAsync(host, shift, cancel), cancel => SetAsync(host, default, cancel));
        return fault with { Hosts = [host], ClockShift = shift.Duration() };
    }

    /// <summary>What else goes wrong may cost the cluster this host just now: then its next run is asked.</summary>
    private static Task SetAsync(TrialHost host, TimeSpan shift, CancellationToken cancel) => Wait.RetryAsync(async () =>
    {
        await using var client = await CheckpointClient.ConnectAsync(host.LocalOptions, cancel);
        return await client.Calls.CallAsync(new SessionProtocol.InjectFault("clock-offset", $"{(int)shift.TotalMilliseconds}"), cancel);
    }, _ => true, Patience, cancel);
}
