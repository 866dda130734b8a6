using System.Text.Json;
using Checkpoint.Cli.Output;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Views;

/// <summary>The mirrors in a host's <c>status</c>, and a mirror's own.</summary>
internal static class MirrorView
{
    public static string TimeOf(MirrorStatus status) => status.RoundTime == 0 ? "an unknown time" : DurationText.OfTime(status.RoundTime);

    public static void WriteText(TextWriter to, NodeMirrors? mirrors)
    {
        if (mirrors is not { Rows.Count: > 0 })
            return;
        to.WriteLine();
        foreach (var report in mirrors.Rows)
            to.WriteLine(report.Text);
        if (mirrors.NotMirrored > 0)
            to.WriteLine($"not mirrored: {mirrors.NotMirrored} checkpoints with the store level memory");
    }

    public static void WriteJson(Utf8JsonWriter json, NodeMirrors? mirrors)
    {
        if (mirrors is null)
            return;
        json.WriteNumber("notMirrored", mirrors.NotMirrored);
        json.WriteStartArray("mirrors");
        foreach (var report in mirrors.Rows)
        {
            json.WriteStartObject();
            WriteFields(json, report);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    public static void WriteText(TextWriter to, MirrorStatus status)
    {
        to.WriteLine(status.Report.Text);
        if (status.Cluster != Guid.Empty)
            to.WriteLine($"saved {status.Checkpoints} checkpoints, {SizeText.Of(status.Bytes)}, with all writes before {TimeOf(status)}");
        foreach (var file in status.KeptFiles)
            to.WriteLine($"kept {file}: checkpoints that the cluster has lost, deleted or restored");
    }

    public static void WriteJson(Utf8JsonWriter json, MirrorStatus status)
    {
        json.WriteStartObject();
        WriteFields(json, status.Report);
        json.WriteNumber("roundTime", status.RoundTime);
        json.WriteNumber("checkpoints", status.Checkpoints);
        json.WriteNumber("bytes", status.Bytes);
        json.WriteStartArray("keptFiles");
        foreach (var file in status.KeptFiles)
            json.WriteStringValue(file);
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void WriteFields(Utf8JsonWriter json, MirrorReport report)
    {
        json.WriteString("name", report.Name);
        json.WriteString("state", report.StateName);
        json.WriteString("detail", report.Detail);
        json.WriteString("sender", report.Sender);
        json.WriteBoolean("hasCopy", report.HasRound);
        json.WriteNumber("lagSeconds", Math.Round(report.LagSeconds, 3));
    }
}
