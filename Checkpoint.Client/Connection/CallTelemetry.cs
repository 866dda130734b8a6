using System.Diagnostics;
using System.Diagnostics.Metrics;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>
/// What metrics and traces hear of calls, under the name <c>Checkpoint</c>. A call may take less than a microsecond: while nobody listens it is not timed, and
/// nothing is made for it. A read from memory that the host shows is measured too, but is no span of a trace; nor is the active program's question whether it still
/// is the active one, or any other polling of the library.
/// </summary>
internal static class CallTelemetry
{
    private const string KindTag = "checkpoint.call";
    private const string StatusTag = "checkpoint.status";

    public static readonly Meter Meter = new(CallSpan.SourceName);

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

    public static bool HasListeners => Duration.Enabled || CallSpan.HasListeners;

    /// <summary>Makes the call and tells what came of it.</summary>
    /// <param name="connection">Its host hears of a recorded call that has failed there, so that its log has the trace.</param>
    public static async ValueTask<SessionProtocol.Answer> MeasureAsync(
        Call call,
        TimeProvider clock,
        Func<Call, CancellationToken, ValueTask<SessionProtocol.Answer>> run,
        ClientConnection connection,
        CancellationToken cancel)
    {
        var kind = KindOf(call.Command); // The call forgets its command when it is answered.
        using var own = CallSpan.HasListeners ? StartSpan(call, connection) : null;
        var span = own ?? CallSpan.Enclosing;
        SetServer(span, connection);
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
            CallSpan.SetResult(own, answer.Status, answer.Reason, isError: answer.Status != AisStatus.Ok && answer.Status != call.Expected);
            if (answer.Status == AisStatus.Ok)
                SetServer(span, connection); // The call may have waited for a host.
            if (span is { Recorded: true } && IsOfHosts(answer.Status))
            {
                var trace = span.TraceId.ToHexString();
                connection.Tell(new SessionProtocol.CallTraced(kind, answer.Status, AisTime.FromTimeSpan(time), trace));
            }
        }
    }

    public static void Tell(string kind, AisStatus status, TimeSpan time) =>
        Duration.Record(time.TotalSeconds, new(KindTag, kind), new(StatusTag, status.ToString()));

    /// <summary>All calls on the leaders' checkpoint are the library's own.</summary>
    private static Activity? StartSpan(Call call, ClientConnection connection)
    {
        if (PublicCalls.MethodOf(call) is not { } method)
            return null;
        var checkpoint = PublicCalls.CheckpointOf(call, connection);
        return ActiveNames.Checkpoint.Equals(checkpoint) ? null : CallSpan.Start(method, checkpoint);
    }

    private static void SetServer(Activity? span, ClientConnection connection)
    {
        if (span is not { IsAllDataRequested: true } || connection.Host?.Address is not { } address)
            return;
        var colon = address.LastIndexOf(':');
        var hasPort = int.TryParse(address.AsSpan(colon + 1), out var port) && colon > 0;
        span.SetTag("server.address", hasPort ? address[..colon].Trim('[', ']') : address);
        span.SetTag("server.port", hasPort ? port : null);
    }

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
