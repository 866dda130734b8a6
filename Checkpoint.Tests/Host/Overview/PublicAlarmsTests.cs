using Checkpoint.Host.Overview;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Host.Overview;

public sealed class PublicAlarmsTests
{
    [Theory(DisplayName = "An alarm on the page names its host, and no checkpoint")]
    [InlineData(Alarm.HostSlow, "this host slows the cluster: X. It stays, because it has the last replica of payroll", "a:1")]
    [InlineData(Alarm.Probation, "b:2 is on probation: X", "b:2")]
    [InlineData(Alarm.DatabaseFull, "the Redis database payroll takes 9 of 10 MiB", null)]
    [InlineData(Alarm.JournalUnwritable, "the journal cannot be written: payroll", null)]
    [InlineData("a-later-kind", "payroll", null)]
    public void Names(string kind, string what, string? subject)
    {
        var shown = PublicAlarms.Of(new(kind, what, "", []) { Subject = subject }, "a:1");

        Assert.Equal(subject, shown.Subject);
        Assert.DoesNotContain("payroll", shown.Text, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "The unlocked page gets what the public text omits, and learns which host \"this host\" is")]
    [InlineData(Alarm.DatabaseFull, "the Redis database payroll takes 9 of 10 MiB", "the Redis database payroll takes 9 of 10 MiB")]
    [InlineData(Alarm.LevelDiffers, "payroll differs from this host's level", "a:1: payroll differs from this host's level")]
    [InlineData(Alarm.StoreFailing, "the disk is full", null)]
    public void Unlocked(string kind, string what, string? shown) =>
        Assert.Equal(shown, PublicAlarms.PrivateOf(new(kind, what, "", []), "a:1")?.Text);
}
