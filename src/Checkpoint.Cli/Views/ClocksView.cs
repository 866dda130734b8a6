using System.Globalization;

namespace Checkpoint.Cli.Views;

/// <summary>What <c>status</c> shows of the hosts' wall clocks, each compared with that of the host that answered.</summary>
public sealed class ClocksView(HostId self, IReadOnlyList<SessionProtocol.ClockRow> rows)
{
    /// <summary>Nanoseconds; hosts warn in their logs from here on.</summary>
    private const long DifferMax = AisTime.NanosecondsPerSecond;

    /// <summary>From the clock that is furthest behind to the one that is furthest ahead, in words; null when that is no matter.</summary>
    public string? Warning
    {
        get
        {
            var apart = Math.Max(0, rows.Select(row => row.Offset).DefaultIfEmpty(0).Max()) - Math.Min(0, rows.Select(row => row.Offset).DefaultIfEmpty(0).Min());
            return apart <= DifferMax
                ? null
                : string.Create(CultureInfo.InvariantCulture, $"{apart / 1e9:0.0} s apart: sections expire by the primary's clock");
        }
    }

    /// <summary>Nanoseconds by which the host's clock is ahead; null where it has not been compared.</summary>
    public long? OffsetOf(HostId host) => host == self ? 0 : rows.FirstOrDefault(row => row.Host == host)?.Offset;

    public string TextOf(HostId host) => OffsetOf(host) switch
    {
        null => "?",
        0 => "0",
        { } offset => string.Create(CultureInfo.InvariantCulture, $"{offset / AisTime.NanosecondsPerMillisecond / 1e3:+0.000;-0.000} s"),
    };
}
