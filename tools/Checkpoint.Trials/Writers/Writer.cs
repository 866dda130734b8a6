namespace Checkpoint.Trials.Writers;

/// <summary>A call of a writer that was not answered with OK.</summary>
/// <param name="Call">"write", "read", "last-read", "open" or "close"; in C also a call of its start.</param>
public sealed record FailedCall(string Call, AisStatus Status, double Seconds, string Reason = "");

/// <summary>A client that writes rising numbers all the time, and checks what it reads against what was acknowledged.</summary>
public abstract class Writer(string name, TrialReport report)
{
    public string Name => name;

    /// <summary>The <c>node-name</c> of the host that serves it now; empty while none does.</summary>
    public abstract string HostName { get; }

    /// <summary>The errors that the trial's faults explain at present. Any other error is a fault, and so is wrong content.</summary>
    public Predicate<FailedCall> Allows { get; set; } = _ => false;

    protected TrialReport Report => report;

    /// <summary>Since the last call of this.</summary>
    public abstract Task<Gap> TakeGapAsync();

    /// <summary>Stops writing, and checks the content once more.</summary>
    public abstract Task EndAsync();

    protected void Failed(FailedCall call)
    {
        var isAllowed = Allows(call);
        report.Count(isAllowed ? "allowed errors" : "errors", $"{call.Call} {call.Status}");
        if (!isAllowed)
            report.Fault($"{name}: {call.Call} ended in {call.Status} after {call.Seconds:0.000} s {call.Reason}");
    }

    /// <summary>An open or close of more than 0.5 s is no fault, since the home of a name moves when its host leaves.</summary>
    protected void WasSlow(string call, double seconds) => report.Sample($"slow {call} at {HostName}, s", seconds);
}
