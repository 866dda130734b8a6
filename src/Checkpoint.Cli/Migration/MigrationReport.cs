using System.Text.Json;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Migration;

/// <summary>What a migration has done and found.</summary>
internal sealed class MigrationReport(CheckpointName name)
{
    public HashSet<SectionId> Copied { get; } = [];

    public long Bytes { get; set; }

    /// <summary>The reason for each key.</summary>
    public OrderedDictionary<string, string> NotCopied { get; } = [];

    /// <summary>How each key differs between Redis and the checkpoint after the copy.</summary>
    public OrderedDictionary<string, string> Differences { get; } = [];

    /// <summary>How many keys of the checkpoint neither are in Redis nor were copied.</summary>
    public long OtherKeys { get; set; }

    /// <inheritdoc cref="RedisSource.CountEvictedKeys"/>
    public long? EvictedKeys { get; set; }

    /// <inheritdoc cref="RedisSource.OtherDatabases"/>
    public List<string>? OtherDatabases { get; set; }

    public List<string> Notes { get; } = [];

    /// <summary>Every key of Redis is in the checkpoint. A key that was evicted before the copy reached it is on neither side.</summary>
    public bool IsComplete => NotCopied.Count == 0 && Differences.Count == 0 && EvictedKeys is not > 0;

    private IEnumerable<string> AllNotes
    {
        get
        {
            foreach (var note in Notes)
                yield return note;
            if (OtherDatabases is null)
                yield return "Redis refuses INFO, so it is unknown whether it is a stale replica, has other databases, or has evicted keys during the copy";
            foreach (var number in OtherDatabases ?? [])
                yield return $"Redis also has keys in database {number}, which needs a run and a checkpoint of its own";
            if (OtherKeys > 0)
                yield return $"{name} also has {OtherKeys} keys that Redis does not have";
        }
    }

    public void WriteText(Terminal terminal)
    {
        foreach (var (key, reason) in NotCopied)
            terminal.Error.WriteLine($"checkpoint: not copied: {EscapedText.Quoted(key)}: {reason}");
        foreach (var (key, reason) in Differences)
            terminal.Error.WriteLine($"checkpoint: differs: {EscapedText.Quoted(key)}: {reason}");
        if (Differences.Count > 0)
            terminal.Error.WriteLine("  next: stop the writers of both sides. If Redis has the values that you want, run this again with --overwrite");
        if (EvictedKeys > 0)
            terminal.Error.WriteLine($"checkpoint: Redis has evicted {EvictedKeys} keys during the copy, so keys may be missing on both sides");
        foreach (var note in AllNotes)
            terminal.Error.WriteLine($"checkpoint: note: {note}");
        var differences = Differences.Count == 0 ? "" : $"; {Differences.Count} differ";
        terminal.Out.WriteLine($"{name}: {Copied.Count} keys copied, {SizeText.Of(Bytes)}; {NotCopied.Count} not copied{differences}");
    }

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("safCkpt", name.ToString());
        json.WriteNumber("keys", Copied.Count);
        json.WriteNumber("bytes", Bytes);
        WriteKeys(json, "notCopied", NotCopied);
        WriteKeys(json, "differences", Differences);
        if (EvictedKeys is { } evicted)
            json.WriteNumber("evicted", evicted);
        else
            json.WriteNull("evicted");
        WriteTexts(json, "otherDatabases", OtherDatabases ?? []);
        WriteTexts(json, "notes", AllNotes);
        json.WriteEndObject();
    }

    private static void WriteKeys(Utf8JsonWriter json, string property, OrderedDictionary<string, string> keys)
    {
        json.WriteStartArray(property);
        foreach (var (key, reason) in keys)
        {
            json.WriteStartObject();
            json.WriteString("key", key);
            json.WriteString("reason", reason);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteTexts(Utf8JsonWriter json, string property, IEnumerable<string> texts)
    {
        json.WriteStartArray(property);
        foreach (var text in texts)
            json.WriteStringValue(text);
        json.WriteEndArray();
    }
}
