using Xunit.Abstractions;
using Xunit.Sdk;

namespace Checkpoint.Tests;

/// <summary>Reports a test that ended with <see cref="UnmetNeedException"/> as skipped, since xunit 2 cannot skip a running test.</summary>
internal sealed class SkippingBus(IMessageBus results) : IMessageBus
{
    public int Skipped { get; private set; }

    public bool QueueMessage(IMessageSinkMessage message)
    {
        if (message is not ITestFailed failure)
            return results.QueueMessage(message);
        var index = Array.IndexOf(failure.ExceptionTypes, typeof(UnmetNeedException).FullName);
        if (index < 0)
            return results.QueueMessage(message);
        Skipped++;
        return results.QueueMessage(new TestSkipped(failure.Test, failure.Messages[index]));
    }

    public void Dispose()
    {
        // The runner of the assembly owns the other bus.
    }
}
