using System.Collections.Concurrent;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Checkpoint.Tests;

/// <summary>Reports a test that ended with <see cref="UnmetNeedException"/> as skipped, since xunit 2 cannot skip a running test.</summary>
internal sealed class SkippingBus(IMessageBus results) : IMessageBus
{
    private static readonly string UnmetNeed = typeof(UnmetNeedException).FullName!;

    private readonly ConcurrentQueue<string> _reasons = [];

    public bool QueueMessage(IMessageSinkMessage message)
    {
        if (message is ITestFailed failure && Array.IndexOf(failure.ExceptionTypes, UnmetNeed) is >= 0 and var index)
            message = new TestSkipped(failure.Test, failure.Messages[index]);
        if (message is ITestSkipped skip)
            _reasons.Enqueue(skip.Reason);
        return results.QueueMessage(message);
    }

    /// <summary>Corrects the counts, and prints the reasons, which "dotnet test" omits unless it writes to a terminal.</summary>
    public void Conclude(RunSummary total, IMessageSink diagnostics)
    {
        total.Failed -= _reasons.Count - total.Skipped;
        total.Skipped = _reasons.Count;
        foreach (var (reason, count) in _reasons.CountBy(reason => reason))
            diagnostics.OnMessage(new DiagnosticMessage($"{count} skipped: {reason}"));
    }

    public void Dispose()
    {
        // The runner of the assembly owns the other bus.
    }
}
