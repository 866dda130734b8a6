using System.Globalization;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Says in the log that another host's wall clock differs from ours, once, and once that it does no more. A clock that comes and goes costs two
/// lines in <see cref="QuietFor"/>.
/// </summary>
internal sealed class SkewWatch(MachineContext context)
{
    private const long WarnAbove = AisTime.NanosecondsPerSecond;

    /// <summary>Lower, so that a clock at the limit is not told of again and again.</summary>
    private const long OverBelow = WarnAbove / 10 * 9;

    /// <summary>Nanoseconds.</summary>
    internal const long QuietFor = 600 * AisTime.NanosecondsPerSecond;

    /// <returns>Null unless the clock of one of these hosts certainly differs from this host's.</returns>
    public static Alarm? AlarmOf(IEnumerable<HostId> hosts, Heartbeats heartbeats)
    {
        List<string> wrong =
        [
            .. from host in hosts
               let best = heartbeats.SkewOf(host)
               where best is not null && Math.Abs(best.Offset) - best.Error > WarnAbove
               select $"the clock of {host.Address} is {Text(best)} this host's",
        ];
        return wrong.Count == 0 ? null : new(
            Alarm.ClocksDiffer,
            $"{string.Join(", and ", wrong)}, so sections and locks expire early or late when their primary changes",
            "run chrony or another NTP client on every machine; 'checkpoint status' shows all clocks",
            []);
    }

    public void Look(HostId host, ClockSkew skew)
    {
        if (skew.Best is not { } best)
            return;
        var distance = Math.Abs(best.Offset);
        if (!skew.IsWarnedOf && distance - best.Error > WarnAbove && context.Now >= skew.QuietUntil)
        {
            (skew.IsWarnedOf, skew.QuietUntil) = (true, context.Now + QuietFor);
            context.Log(
                MachineOutput.LogLevel.Warning,
                $"the clock of {host} is {Text(best)} this host's: sections expire by the primary's clock; nothing else is affected");
        }
        else if (skew.IsWarnedOf && distance + best.Error < OverBelow)
        {
            skew.IsWarnedOf = false;
            context.Log(MachineOutput.LogLevel.Info, $"the clock of {host} is right again: {Text(best)} this host's");
        }
    }

    private static string Text(ClockSkew.Sample best) => string.Create(
        CultureInfo.InvariantCulture, $"{Math.Abs(best.Offset) / 1e9:0.000} s {(best.Offset < 0 ? "behind" : "ahead of")}");
}
