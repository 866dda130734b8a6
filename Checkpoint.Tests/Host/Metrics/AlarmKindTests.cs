using System.Reflection;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Host;

/// <summary>The log, the metrics and the alerts agree with the table of alarms.</summary>
public sealed class AlarmKindTests
{
    [Fact(DisplayName = "Each kind of alarm has one row in the table")]
    public void Complete()
    {
        var kinds = typeof(Alarm).GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(field => field.IsLiteral && !field.Name.EndsWith("Text", StringComparison.Ordinal))
            .Select(field => (string)field.GetRawConstantValue()!);

        Assert.Equal(kinds.Order(), AlarmKind.All.Select(kind => kind.Name).Order());
    }

    [Fact(DisplayName = "The metric and the alert of each kind exist")]
    public void Monitored()
    {
        var alerts = Repository.Read("packaging/prometheus-alerts.yml");
        var metrics = HostMetrics.All.Select(metric => metric.Name).ToList();

        Assert.All(AlarmKind.All.Select(kind => kind.Metric).OfType<string>(), metric => Assert.Contains(metric, metrics));
        Assert.All(AlarmKind.All.Select(kind => kind.Alert).OfType<string>(), alert => Assert.Contains($"alert: {alert}\n", alerts));
    }

    [Fact(DisplayName = "The log names a second alarm of the same kind, and the end of each")]
    public void Logged()
    {
        List<string> lines = [];
        var log = new AlarmLog(lines.Add, lines.Add);
        var first = new Alarm(Alarm.LimitReached, "orders is full", "raise it", []) { PrivateSubject = "orders" };
        var second = new Alarm(Alarm.LimitReached, "carts is full", "raise it", []) { PrivateSubject = "carts" };

        log.Update([first]);
        log.Update([first, second]);
        log.Update([second]);

        Assert.Equal(
            ["orders is full. Next: raise it", "carts is full. Next: raise it", "The alarm limit-reached has ended. It was about orders."],
            lines);
    }
}
