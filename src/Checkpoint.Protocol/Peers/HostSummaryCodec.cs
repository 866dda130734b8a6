namespace Checkpoint.Protocol;

/// <summary>The bytes of a <see cref="HostSummary"/>: its fields in the order of their declaration.</summary>
internal static class HostSummaryCodec
{
    private const int UserMinBytes = 28;
    private const int AlarmMinBytes = 9;
    private const int ViewMinBytes = 21;

    public static void Write(WireWriter to, HostSummary summary)
    {
        to.I64(summary.Time);
        to.OptionalText(summary.WhyNotReady);
        to.I32(summary.Programs);
        to.I32(summary.Primaries);
        to.I64(summary.BytesUsed);
        to.I64(summary.BytesMax);
        to.List(summary.Calls, static (to, count) => to.I64(count));
        to.I64(summary.FailedCalls);
        WriteUser(to, summary.Redis);
        to.List(summary.Users, WriteUser);
        RedisReportCodec.Write(to, new SessionProtocol.RedisRefusals(summary.Refusals));
        to.List(summary.Alarms, WriteAlarm);
        to.List(summary.Views, WriteView);
        to.I64(summary.Details.ProcessBytes);
        to.List(summary.Details.PrivateAlarms, WriteAlarm);
    }

    public static HostSummary Read(ref WireReader from) => new()
    {
        Time = from.I64(),
        WhyNotReady = from.OptionalText(),
        Programs = from.I32(),
        Primaries = from.I32(),
        BytesUsed = from.I64(),
        BytesMax = from.I64(),
        Calls = from.List(sizeof(long), static (ref from) => from.I64()),
        FailedCalls = from.I64(),
        Redis = ReadUser(ref from),
        Users = from.List(UserMinBytes, ReadUser),
        Refusals = RedisReportCodec.ReadRefusals(ref from).Rows,
        Alarms = from.List(AlarmMinBytes, ReadAlarm),
        Views = from.List(ViewMinBytes, static (ref from) => new ViewChange(from.I64(), from.I64(), from.Bool(), from.Text())),
        Details = new(from.I64(), from.List(AlarmMinBytes, ReadAlarm)),
    };

    private static AlarmSummary ReadAlarm(ref WireReader from) => new(from.Text(), from.OptionalText(), from.Text());

    private static UserSummary ReadUser(ref WireReader from) => new(from.Text(), from.I32(), from.I32(), from.I64(), from.I64());

    private static void WriteUser(WireWriter to, UserSummary user)
    {
        to.Text(user.Name);
        to.I32(user.Connections);
        to.I32(user.Blocked);
        to.I64(user.Commands);
        to.I64(user.Refused);
    }

    private static void WriteAlarm(WireWriter to, AlarmSummary alarm)
    {
        to.Text(alarm.Kind);
        to.OptionalText(alarm.Subject);
        to.Text(alarm.Text);
    }

    private static void WriteView(WireWriter to, ViewChange view)
    {
        to.I64(view.Number);
        to.I64(view.At);
        to.Bool(view.IsComplete);
        to.Text(view.Reason);
    }
}
