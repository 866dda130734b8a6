using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Journal;

/// <summary>Checks the servers that decide the views, so that an operator learns of a problem before a failover needs them.</summary>
internal static class JournalWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Ends with the actor system.</summary>
    public static async Task RunAsync(ActorSystem system, IActorRef agent, TimeProvider clock)
    {
        var (registers, log) = (SystemRegisters.Of(system).Views, Akka.Event.Logging.GetLogger(system, typeof(JournalWatch)));
        for (Alarm? last = null; ; await Task.WhenAny(Task.Delay(Interval, clock), system.WhenTerminated))
        {
            var alarm = await registers.CheckAsync();
            if (system.WhenTerminated.IsCompleted || CoordinatedShutdown.Get(system).ShutdownReason is not null)
                return;
            if (alarm?.What != last?.What)
                agent.Tell(new MachineInput.JournalHealth(alarm), ActorRefs.NoSender);
            if (alarm is not null && alarm.Kind != last?.Kind)
                log.Warning("{0}: {1}", alarm.What, alarm.Advice);
            else if (alarm is null && last is not null)
                log.Info("the journal's servers are healthy again");
            last = alarm;
        }
    }
}
