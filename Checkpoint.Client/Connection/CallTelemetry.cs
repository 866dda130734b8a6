using System.Diagnostics;
using System.Diagnostics.Metrics;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>
/// What metrics and traces hear of calls, under the name <c>Checkpoint</c>. A call may take less than a microsecond: while nobody listens it is not timed, and
/// nothing is made for it. A read from memory that the host shows is measured too, but is no span of a trace; nor is the active program's question whether it still
/// is the active one, which it asks 20 times a second.
/// </summary>
internal static class CallTelemetry
{
    private const string Name = "Checkpoint";
    private const string KindTag = "checkpoint.call";
    private const string StatusTag = "checkpoint.status";

    private static readonly ActivitySource Activities = new(Name);
    private static readonly Meter Meter = new(Name);

    /// <summary>Its count is that of the calls. The usual buckets begin at 5 ms, where most calls are over long since.</summary>
    private static readonly Histogram<double> Duration = Meter.CreateHistogram(
        "checkpoint.client.call.duration",
        "s",
        "From a call to its answer, by what was called and the AIS status.",
        tags: null,
        new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries = [1e-6, 1e-5, 2.5e-5, 5e-5, 1e-4, 2.5e-4, 5e-4, 1e-3, 2.5e-3, 5e-3, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
        });

    public static bool HasListeners => Duration.Enabled || Activities.HasListeners();

    /// <summary>Makes the call and tells what came of it.</summary>
    /// <param name="host">Hears of a call that is recorded and ended in what a host answers for, so that its log has the trace.</param>
    public static async ValueTask<SessionProtocol.Answer> MeasureAsync(
        Call call, TimeProvider clock, Func<Call, CancellationToken, ValueTask<SessionProtocol.Answer>> run, Action<SessionProtocol.CallTraced> host, CancellationToken cancel)
    {
        var kind = KindOf(call.Command); // The call forgets its command when it is answered.
        using var activity = call.Command is SessionProtocol.FindOwner ? null : Activities.StartActivity(kind, ActivityKind.Client);
        var began = clock.GetTimestamp();
        var answer = new SessionProtocol.Answer(0, AisStatus.Interrupt, "cancelled");
        try
        {
            answer = await run(call, cancel).ConfigureAwait(false);
            return answer;
        }
        finally
        {
            var time = clock.GetElapsedTime(began);
            Tell(kind, answer.Status, time);
            activity?.SetTag(StatusTag, answer.Status.ToString());
            if (answer.Status != AisStatus.Ok && answer.Status != call.Expected)
                activity?.SetStatus(ActivityStatusCode.Error, answer.Reason);
            if (activity is { Recorded: true } && IsOfHosts(answer.Status))
                host(new(kind, answer.Status, AisTime.FromTimeSpan(time), activity.TraceId.ToHexString()));
        }
    }

    public static void Tell(string kind, AisStatus status, TimeSpan time) =>
        Duration.Record(time.TotalSeconds, new(KindTag, kind), new(StatusTag, status.ToString()));

    /// <summary>Not what the caller did wrong, or asked whether it is there.</summary>
    private static bool IsOfHosts(AisStatus status) => status.IsOutageOrShortage() || status == AisStatus.Library;

    /// <summary>The protocol's word for it: <c>Open</c>, <c>Read</c>, <c>Overwrite</c>.</summary>
    private static string KindOf(SessionProtocol.Command command) => command switch
    {
        SessionProtocol.Change { Op: ContentOp.IfUnchanged conditional } => conditional.Change.GetType().Name,
        SessionProtocol.Change change => change.Op.GetType().Name,
        _ => command.GetType().Name,
    };
}
