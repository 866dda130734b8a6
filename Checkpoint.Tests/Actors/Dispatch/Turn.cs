using Akka.Dispatch;
using Checkpoint.Actors.Dispatch;

namespace Checkpoint.Tests.Actors.Dispatch;

/// <summary>In the place of an actor's mailbox.</summary>
internal sealed class Turn(Action run) : IRunnable
{
    public void Run() => run();

    public void Execute() => run();
}

internal sealed class Outlet(Action flush) : IOutlet
{
    public void Flush() => flush();
}
