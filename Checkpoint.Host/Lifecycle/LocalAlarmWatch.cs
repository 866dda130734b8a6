using Akka.Actor;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Gateway;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>Tells the agent what keeps clients from connecting, so that the log, <c>status</c> and the metrics show it.</summary>
internal static class LocalAlarmWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>It ends with the actor system.</summary>
    public static async Task RunAsync(CheckpointNode node, GatewayServer gateway, SecretWatch secret, TimeProvider clock)
    {
        using var timer = new PeriodicTimer(Interval, clock);
        List<Alarm> told = [];
        while (await timer.WaitForNextTickAsync() && !node.System.WhenTerminated.IsCompleted)
        {
            Alarm?[] found = [gateway.ClientsAlarm ?? node.Services.Counters.SessionsAlarm(), gateway.SocketAlarm, secret.Check()];
            var alarms = found.OfType<Alarm>().ToList();
            if (!alarms.Select(alarm => alarm.What).SequenceEqual(told.Select(alarm => alarm.What)))
                node.Services.Agent.Tell(new MachineInput.LocalAlarms(alarms), ActorRefs.NoSender);
            told = alarms;
        }
    }
}
