using System.Collections.Concurrent;
using System.Diagnostics.Tracing;
using System.Reflection;

namespace Checkpoint.Tests.Api;

/// <summary>
/// Records which of our methods this process has run. The runtime compiles a method on its first call and reports that as an event. A Debug build is neither
/// inlined nor precompiled, so no call escapes, and later calls cost nothing.
/// </summary>
internal sealed class ExecutedMethods : EventListener
{
    private const string RuntimeSource = "Microsoft-Windows-DotNETRuntime";
    private const EventKeywords JitKeyword = (EventKeywords)0x10;
    private const int MethodLoadVerbose = 143;

    private readonly ConcurrentDictionary<(string Type, int Token), bool> _compiled = new();
    private readonly TaskCompletionSource _flushed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool Contains(MethodBase method) => _compiled.ContainsKey((method.DeclaringType!.FullName!, method.MetadataToken));

    /// <summary>Waits for the events of all earlier calls: they arrive in order. Works once in a process.</summary>
    public Task FlushAsync()
    {
        Marker();
        return _flushed.Task;
    }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == RuntimeSource)
            EnableEvents(eventSource, EventLevel.Verbose, JitKeyword);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData.EventId != MethodLoadVerbose || Field("MethodNamespace") is not string type || !MayBeOurs(type))
            return;
        _compiled[(type.Split('[')[0], (int)(uint)Field("MethodToken")!)] = true; // Type arguments follow in brackets.
        if (type == typeof(ExecutedMethods).FullName && Field("MethodName") is nameof(Marker))
            _flushed.TrySetResult();

        object? Field(string name) => eventData.Payload![eventData.PayloadNames!.IndexOf(name)];
    }

    /// <summary>Checkpoint.AspireHosting uses Aspire's namespaces, as Aspire's integrations do.</summary>
    private static bool MayBeOurs(string type) =>
        type.StartsWith("Checkpoint.", StringComparison.Ordinal) || type.StartsWith("Aspire.Hosting.", StringComparison.Ordinal);

    private static void Marker()
    {
        // Being compiled is its whole job.
    }
}
