using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;
using static System.Text.Json.Serialization.JsonIgnoreCondition;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Views;

/// <summary>The mirrors in a host's <c>status</c>, and a mirror's own.</summary>
internal static class MirrorView
{
    public static string TimeOf(MirrorStatus status) => status.RoundTime == 0 ? "an unknown time" : DurationText.OfTime(status.RoundTime);

    public static void WriteText(TextWriter to, NodeMirrors mirrors)
    {
        if (mirrors.Rows.Count == 0)
            return;
        to.WriteLine();
        foreach (var report in mirrors.Rows)
            to.WriteLine(report.Text);
        if (mirrors.NotMirrored > 0)
            to.WriteLine($"not mirrored: {mirrors.NotMirrored} checkpoints with the store level memory");
    }

    public static void WriteText(TextWriter to, MirrorStatus status)
    {
        to.WriteLine(status.Report.Text);
        if (status.Cluster != Guid.Empty)
            to.WriteLine($"saved {status.Checkpoints} checkpoints, {SizeText.Of(status.Bytes)}, with all writes before {TimeOf(status)}");
        foreach (var file in status.KeptFiles)
            to.WriteLine($"kept {file}: checkpoints that the cluster has lost, deleted or restored");
    }

    public static MirrorJson ToJson(MirrorStatus status) => ToJson(status.Report) with
    {
        RoundTime = status.RoundTime,
        Checkpoints = status.Checkpoints,
        Bytes = status.Bytes,
        KeptFiles = status.KeptFiles,
    };

    public static MirrorJson ToJson(MirrorReport report) =>
        new(report.Name, report.StateName, report.Detail, report.Sender, report.HasRound, Math.Round(report.LagSeconds, 3));
}

/// <summary>Only the mirror itself knows the optional members.</summary>
internal sealed record MirrorJson(
    string Name,
    string State,
    string Detail,
    string Sender,
    bool HasCopy,
    double LagSeconds,
    [property: JsonIgnore(Condition = WhenWritingNull)] long? RoundTime = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] int? Checkpoints = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] long? Bytes = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<string>? KeptFiles = null);
