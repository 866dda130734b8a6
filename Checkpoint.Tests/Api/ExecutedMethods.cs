using System.Collections.Concurrent;
using System.Diagnostics.Tracing;
using System.Reflection;
using System.Runtime.CompilerServices;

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

    /// <summary>It names the folder for the records of all test processes. <c>test.sh</c> sets it unless it has a <c>--filter</c>.</summary>
    private const string FolderVariable = "CHECKPOINT_TEST_API_COVERAGE";

    private static readonly string Folder = Environment.GetEnvironmentVariable(FolderVariable) ?? "";
    private static ExecutedMethods? _sinceStart;

    private readonly ConcurrentDictionary<string, bool> _compiled = new();
    private readonly TaskCompletionSource _flushed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static bool IsRecording => _sinceStart is not null;

    /// <summary>Adds this process's record to the folder. The first call waits for the events of all earlier calls, which arrive in order.</summary>
    public static async Task SaveAsync()
    {
        if (_sinceStart is null)
            return;
        Marker();
        await _sinceStart._flushed.Task.WaitAsync(TimeSpan.FromMinutes(1));
        await File.WriteAllLinesAsync(Path.Combine(Folder, Path.GetRandomFileName()), _sinceStart._compiled.Keys);
    }

    /// <returns>Whether any of the saved records has a method.</returns>
    public static Predicate<MethodBase> Load()
    {
        var saved = Directory.GetFiles(Folder).SelectMany(File.ReadLines).ToHashSet();
        return method => saved.Contains($"{method.DeclaringType!.FullName} {method.MetadataToken}");
    }

    [ModuleInitializer]
    internal static void StartRecording()
    {
        if (Folder.Length > 0)
            _sinceStart = new ExecutedMethods();
        Environment.SetEnvironmentVariable(FolderVariable, null); // The processes that tests start do not record.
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
        _compiled[$"{type.Split('[')[0]} {Field("MethodToken")}"] = true; // Type arguments follow in brackets.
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
