using Checkpoint.Cli.Connection;

namespace Checkpoint.Cli.Migration;

/// <summary>The wall clock of a host. Expiration times are points on it, and this machine's own clock may be far from it.</summary>
internal sealed class HostClock(TimeProvider local, DateTimeOffset told, long toldAt) : TimeProvider
{
    public override long TimestampFrequency => local.TimestampFrequency;

    /// <summary>The report on mirrors has the host's time. Of a few answers, the quickest has the smallest error.</summary>
    public static async Task<HostClock> ReadAsync(HostLink link, TimeProvider local, CancellationToken cancel)
    {
        const int Readings = 3;
        List<(TimeSpan Took, HostClock Clock)> readings = [];
        while (readings.Count < Readings)
        {
            var asked = local.GetTimestamp();
            var report = await link.AskAsync<MirrorProtocol.NodeMirrors>(new MirrorProtocol.GetMirrors(), cancel);
            var answered = local.GetTimestamp();
            readings.Add((local.GetElapsedTime(asked, answered), new(local, AisTime.ToUtc(report.Now), asked + ((answered - asked) / 2))));
        }

        return readings.MinBy(reading => reading.Took).Clock;
    }

    public override long GetTimestamp() => local.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => told + local.GetElapsedTime(toldAt);
}
