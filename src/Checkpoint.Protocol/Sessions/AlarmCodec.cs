using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="NodeAlarms"/>.</summary>
internal static class AlarmCodec
{
    /// <summary>Three empty texts and an empty list.</summary>
    private const int AlarmMinBytes = 16;

    public static void Write(WireWriter to, NodeAlarms alarms)
    {
        to.U32((uint)alarms.Rows.Count);
        foreach (var alarm in alarms.Rows)
        {
            to.Text(alarm.Kind);
            to.Text(alarm.What);
            to.Text(alarm.Advice);
            to.Hosts(alarm.Hosts);
        }
    }

    public static NodeAlarms Read(ref WireReader from)
    {
        var rows = new Alarm[from.Count(AlarmMinBytes)];
        for (var i = 0; i < rows.Length; i++)
            rows[i] = new Alarm(from.Text(), from.Text(), from.Text(), from.Hosts());
        return new NodeAlarms(rows);
    }

    /// <summary>An upper bound of the encoded size.</summary>
    public static long SizeOf(NodeAlarms alarms) => alarms.Rows.Sum(alarm =>
        AlarmMinBytes + (4L * (alarm.Kind.Length + alarm.What.Length + alarm.Advice.Length)) + alarm.Hosts.Sum(host => 12L + (4L * host.Address.Length)));
}
