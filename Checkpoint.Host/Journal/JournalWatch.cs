using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Journal;

/// <summary>Checks the journal, so that an operator learns of a problem before a failover needs it.</summary>
internal static class JournalWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Ends with the actor system.</summary>
    public static async Task RunAsync(ActorSystem system, Func<Task<Alarm?>> check, IActorRef agent, TimeProvider clock)
    {
        var log = Akka.Event.Logging.GetLogger(system, typeof(JournalWatch));
        Alarm? last = null;
        while (true)
        {
            var alarm = await CheckAsync(check);
            if (system.WhenTerminated.IsCompleted || CoordinatedShutdown.Get(system).ShutdownReason is not null)
                return;
            if (alarm?.What != last?.What)
                agent.Tell(new MachineInput.JournalHealth(alarm), ActorRefs.NoSender);
            if (alarm is not null && alarm.Kind != last?.Kind)
                log.Warning("{0}: {1}", alarm.What, alarm.Advice);
            else if (alarm is null && last is not null)
                log.Info("the journal is healthy again");
            last = alarm;
            await system.WhenTerminated.WaitAsync(Interval, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task<Alarm?> CheckAsync(Func<Task<Alarm?>> check)
    {
        try
        {
            return await check();
        }
        catch (Exception e) // The cause may pass, so the watch goes on.
        {
            return new(Alarm.JournalDegraded, $"the journal cannot be checked: {e.Message}", "run 'checkpoint doctor'", []);
        }
    }
}
