using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Checkpoint;

/// <summary>The spans of public calls, by OpenTelemetry's conventions for databases. A call of several requests has one span.</summary>
internal static class CallSpan
{
    /// <summary>Of the source of spans, and of the meter.</summary>
    public const string SourceName = "Checkpoint";

    private static readonly ActivitySource Source = new(SourceName);
    private static readonly AsyncLocal<Scope?> Ambient = new();

    public static bool HasListeners => Source.HasListeners();

    /// <summary>The span of the public call of which the present request is a part.</summary>
    public static Activity? Enclosing => Ambient.Value?.Span is { IsStopped: false } span ? span : null;

    /// <summary>For the library's own polling: until the disposal, calls have no spans, nor has any task that starts meanwhile.</summary>
    public static IDisposable Suppress() => new Scope(null);

    /// <param name="operation">The name of the public method.</param>
    /// <returns>Null if nobody listens, or the call is polling or a part of another one.</returns>
    public static Activity? Start(string operation, CheckpointName? checkpoint)
    {
        if (!HasListeners || Ambient.Value is { Span: null or { IsStopped: false } })
            return null;
        List<KeyValuePair<string, object?>> tags = [new("db.system.name", "checkpoint"), new("db.operation.name", operation)];
        if (checkpoint is not null)
            tags.Add(new("db.collection.name", checkpoint.ToString()));
        return Source.StartActivity(ActivityKind.Client, tags: tags, name: checkpoint is null ? operation : $"{operation} {checkpoint}");
    }

    /// <summary>Gives all requests of <paramref name="call"/> one span.</summary>
    public static ValueTask<T> RunAsync<T>(string operation, CheckpointName? checkpoint, Func<ValueTask<T>> call) =>
        HasListeners ? TraceAsync(operation, checkpoint, call) : call();

    /// <summary>Gives an enumeration one span.</summary>
    public static IAsyncEnumerable<T> Around<T>(string operation, CheckpointName checkpoint, IAsyncEnumerable<T> items) =>
        HasListeners ? TraceAsync(operation, checkpoint, items) : items;

    /// <param name="isError">False for a status that the caller expects, as a <c>Try</c> method does.</param>
    public static void SetResult(Activity? span, AisStatus status, string? reason, bool isError)
    {
        span?.SetTag("checkpoint.status", status.ToString());
        if (status != AisStatus.Ok)
            span?.SetTag("db.response.status_code", status.ToString());
        if (isError)
            Fail(span, status.ToString(), reason);
    }

    private static async ValueTask<T> TraceAsync<T>(string operation, CheckpointName? checkpoint, Func<ValueTask<T>> call)
    {
        using var span = Start(operation, checkpoint);
        return await WithinAsync(span, call).ConfigureAwait(false);
    }

    private static async IAsyncEnumerable<T> TraceAsync<T>(
        string operation,
        CheckpointName checkpoint,
        IAsyncEnumerable<T> items,
        [EnumeratorCancellation] CancellationToken cancel = default)
    {
        using var span = Start(operation, checkpoint);
        var each = items.GetAsyncEnumerator(cancel);
        await using (each.ConfigureAwait(false))
        {
            while (await WithinAsync(span, each.MoveNextAsync).ConfigureAwait(false))
                yield return each.Current;
        }
    }

    private static async ValueTask<T> WithinAsync<T>(Activity? span, Func<ValueTask<T>> call)
    {
        using var scope = span is null ? null : new Scope(span);
        try
        {
            var result = await call().ConfigureAwait(false);
            SetResult(span, AisStatus.Ok, null, isError: false);
            return result;
        }
        catch (CheckpointException refused)
        {
            SetResult(span, refused.Status, refused.Reason, isError: true);
            throw;
        }
        catch (Exception other)
        {
            Fail(span, other.GetType().FullName, null); // Its message may quote the content of a section.
            throw;
        }
    }

    private static void Fail(Activity? span, string? type, string? reason)
    {
        span?.SetTag("error.type", type);
        span?.SetStatus(ActivityStatusCode.Error, reason);
    }

    private sealed class Scope : IDisposable
    {
        private readonly Scope? _outer = Ambient.Value;

        public Scope(Activity? span)
        {
            Span = span;
            Ambient.Value = this;
        }

        /// <summary>Null for polling.</summary>
        public Activity? Span { get; }

        public void Dispose() => Ambient.Value = _outer;
    }
}
