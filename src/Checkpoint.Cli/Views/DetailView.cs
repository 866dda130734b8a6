using System.Text.Json.Serialization;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace Checkpoint.Cli.Views;

/// <summary>
/// What <c>show</c> shows, under the attribute names of the AIS information model's classes SaCkptCheckpoint and SaCkptReplica
/// (ais-ckpt 2.12). Capital names are the specification's, small ones are ours.
/// </summary>
/// <param name="sections">Null unless they were asked for.</param>
public sealed class DetailView(SessionProtocol.CheckpointDetail detail, IReadOnlyList<SectionDescriptor>? sections)
{
    /// <summary>Null on a host without a store.</summary>
    public SaveLevel? Level { get; init; }

    public KeyTypes Types { get; init; } = new();

    private string? LevelText => Level?.ToString().ToLowerInvariant();

    private bool LacksActiveReplica =>
        detail.Attributes.Flags.IsCollocated() && !detail.Attributes.Flags.IsSynchronous()
        && !detail.Replicas.Any(replica => replica.IsActive);

    public void WriteText(TextWriter to, Style style)
    {
        to.WriteLine(style.Bold(detail.Name.ToString()));
        foreach (var (name, value) in Attributes())
            to.WriteLine($"  {name,-20} {value}");
        to.WriteLine();
        var replicas = new TextTable("safReplica", "IsActive", "full");
        foreach (var replica in detail.Replicas)
            replicas.Add(replica.NodeName, replica.IsActive ? "yes" : "no", replica.IsFull ? "yes" : "catching up");
        replicas.Write(to, style);
        if (sections is null)
            return;

        to.WriteLine();
        SectionsView.WriteText(to, sections, Types, style);
    }

    internal DetailJson ToJson() => new(
        detail.Name.ToString(),
        detail.Incarnation.ToString(),
        KindText.Of(detail.Attributes.Flags),
        detail.CreationTimestamp,
        (uint)detail.Attributes.Flags,
        detail.Attributes.CheckpointSize,
        detail.UsedSize,
        detail.RetentionDuration,
        detail.Attributes.MaxSections,
        detail.Attributes.MaxSectionSize,
        detail.Attributes.MaxSectionIdSize,
        detail.NumOpeners,
        detail.NumReaders,
        detail.NumWriters,
        detail.NumReplicas,
        detail.NumSections,
        detail.NumCorruptSections,
        detail.Position,
        LevelText,
        detail.Orderer,
        detail.SetAside,
        detail.Replicas.Select(replica => new ReplicaJson(replica.NodeName, replica.IsActive, replica.IsFull)),
        sections is null ? null : SectionsView.ToJson(sections, Types));

    private IEnumerable<(string Name, object Value)> Attributes()
    {
        yield return ("CreationTimestamp", DurationText.OfTime(detail.CreationTimestamp));
        yield return ("CreationFlags", $"{(uint)detail.Attributes.Flags} ({KindText.Of(detail.Attributes.Flags)})");
        yield return ("Size", detail.Attributes.CheckpointSize);
        yield return ("UsedSize", detail.UsedSize);
        yield return ("RetDuration", DurationText.Of(detail.RetentionDuration));
        yield return ("MaxSections", detail.Attributes.MaxSections);
        yield return ("MaxSectionSize", detail.Attributes.MaxSectionSize);
        yield return ("MaxSectionIdSize", detail.Attributes.MaxSectionIdSize);
        yield return ("NumOpeners", detail.NumOpeners);
        yield return ("NumReaders", detail.NumReaders);
        yield return ("NumWriters", detail.NumWriters);
        yield return ("NumReplicas", detail.NumReplicas);
        yield return ("NumSections", detail.NumSections);
        yield return ("NumCorruptSections", detail.NumCorruptSections);
        yield return ("position", detail.Position);
        if (LevelText is { } level)
            yield return ("level", level);
        yield return ("primary", detail.Orderer);
        yield return ("incarnation", detail.Incarnation.ToString());
        if (detail.SetAside)
            yield return ("state", "quarantined: an update could not be applied, and the content is lost here; close, unlink and re-creation work");
        else if (LacksActiveReplica)
            yield return ("state", "no active replica: reads and writes get NOT_EXIST until a program sets one, or the last one returns");
    }
}

/// <summary>Times are nanoseconds and sizes are bytes, as in SaTimeT and SaSizeT.</summary>
internal sealed record DetailJson(
    string SafCkpt,
    string Incarnation,
    string Kind,
    [property: JsonPropertyName("CreationTimestamp")] long CreationTimestamp,
    [property: JsonPropertyName("CreationFlags")] uint CreationFlags,
    [property: JsonPropertyName("Size")] ulong Size,
    [property: JsonPropertyName("UsedSize")] long UsedSize,
    [property: JsonPropertyName("RetDuration")] long RetDuration,
    [property: JsonPropertyName("MaxSections")] uint MaxSections,
    [property: JsonPropertyName("MaxSectionSize")] ulong MaxSectionSize,
    [property: JsonPropertyName("MaxSectionIdSize")] ulong MaxSectionIdSize,
    [property: JsonPropertyName("NumOpeners")] int NumOpeners,
    [property: JsonPropertyName("NumReaders")] int NumReaders,
    [property: JsonPropertyName("NumWriters")] int NumWriters,
    [property: JsonPropertyName("NumReplicas")] int NumReplicas,
    [property: JsonPropertyName("NumSections")] int NumSections,
    [property: JsonPropertyName("NumCorruptSections")] int NumCorruptSections,
    long Position,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Level,
    string Orderer,
    bool SetAside,
    IEnumerable<ReplicaJson> Replicas,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<SectionJson>? Sections);

internal sealed record ReplicaJson(string SafReplica, [property: JsonPropertyName("IsActive")] bool IsActive, bool IsFull);
