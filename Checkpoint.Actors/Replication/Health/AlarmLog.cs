using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Logs each kind of alarm when it begins and when it ends.</summary>
internal sealed class AlarmLog(MachineContext context)
{
    private List<string> _kinds = [];

    public void Update(List<Alarm> alarms)
    {
        foreach (var alarm in alarms.Where(alarm => !_kinds.Contains(alarm.Kind)))
            context.Log(MachineOutput.LogLevel.Warning, $"{alarm.What}. Next: {alarm.Advice}");
        var kinds = alarms.ConvertAll(alarm => alarm.Kind);
        foreach (var kind in _kinds.Except(kinds))
            context.Log(MachineOutput.LogLevel.Info, $"The alarm {kind} has ended.");
        _kinds = kinds;
    }
}
