using System.Text.RegularExpressions;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Tidy;

/// <summary>The generated lines of docs/OPERATIONS.md.</summary>
internal static partial class MonitoringReference
{
    public static IEnumerable<string> Alarms() =>
    [
        "| Alarm | Metric | Alert | Effect |",
        "|---|---|---|---|",
        .. AlarmKind.All.Select(kind => $"|`{kind.Name}`|{Code(kind.Metric)}|{kind.Alert}|{EffectOf(kind.Effects)}|"),
    ];

    public static IEnumerable<string> OtherAlerts() =>
        from alert in Alert().Matches(Repository.Read("packaging/prometheus-alerts.yml"))
        let name = alert.Groups["name"].Value
        where AlarmKind.All.All(kind => kind.Alert != name)
        select $"- {name}: {TextOf(alert.Groups["summary"].Value)}.";

    public static IEnumerable<string> Metrics() => HostMetrics.All.Select(metric => $"- {Code(metric.Name)}: {metric.Help}");

    private static string Code(string? name) => name is null ? "" : $"`{name}`";

    private static string EffectOf(AlarmEffects effects) =>
        effects.HasFlag(AlarmEffects.StopsService) ? "no service"
        : effects.HasFlag(AlarmEffects.BlocksViews) ? "no failover"
        : effects.HasFlag(AlarmEffects.Danger) ? "stop no host"
        : "";

    /// <summary>The first sentence, with each variable of the template as its name in capitals.</summary>
    private static string TextOf(string summary)
    {
        var sentence = summary.Split([". ", " {{-"], StringSplitOptions.None)[0];
        return Variable().Replace(sentence, variable => variable.Groups["name"].Value.ToUpperInvariant());
    }

    [GeneratedRegex("""- alert: (?<name>\w+)\n(?s:.*?)summary: (?:"|>-\s+)(?<summary>[^"\n]*)""")]
    private static partial Regex Alert();

    [GeneratedRegex(@"\{\{ \$(?:labels\.)?(?<name>\w+) \}\}")]
    private static partial Regex Variable();
}
