using System.Text.Json;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Export;

/// <summary>What <c>export</c> tells its user about a finished export.</summary>
internal sealed class ExportReport(string path)
{
    public List<ExportedCheckpoint> Checkpoints { get; } = [];

    /// <summary>Notes in addition to those that follow from <see cref="Checkpoints"/>.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The ephemeral sections of the service's own checkpoint: one for each leader.</summary>
    public int Leaders { get; set; }

    /// <summary>The last loss that the host knows.</summary>
    public SessionProtocol.Loss? LastLoss { get; set; }

    /// <summary>All names that the hosts have, including those that were not requested or could not be read.</summary>
    public HashSet<CheckpointName> Existing { get; } = [];

    private int Ephemeral => Leaders + Checkpoints.Sum(checkpoint => checkpoint.Ephemeral);

    /// <param name="toError">Standard output carries the export itself.</param>
    public void Write(Invocation invocation, bool toError)
    {
        var terminal = invocation.Terminal;
        if (invocation.Json && toError)
        {
            terminal.Error.WriteLine(JsonOutput.ToText(WriteJson));
        }
        else if (invocation.Json)
        {
            JsonOutput.Document(terminal, WriteJson);
        }
        else
        {
            foreach (var note in AllNotes())
                terminal.Error.WriteLine($"checkpoint: note: {note}");
            var (sections, bytes) = (Checkpoints.Sum(checkpoint => checkpoint.Sections), Checkpoints.Sum(checkpoint => checkpoint.Bytes));
            (toError ? terminal.Error : terminal.Out).WriteLine($"{path}: {Checkpoints.Count} checkpoints with {sections} sections, {SizeText.Of(bytes)}");
        }
    }

    private IEnumerable<string> AllNotes()
    {
        foreach (var note in Notes)
            yield return note;
        if (Ephemeral > 0)
            yield return $"{Ephemeral} ephemeral sections are left out: they belong to running programs";
        if (Checkpoints.Count == 0)
            yield return "the export is empty";
    }

    private void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("file", path);
        json.WriteStartArray("checkpoints");
        foreach (var checkpoint in Checkpoints)
        {
            json.WriteStartObject();
            json.WriteString("safCkpt", checkpoint.Name.ToString());
            json.WriteNumber("sections", checkpoint.Sections);
            json.WriteNumber("bytes", checkpoint.Bytes);
            json.WriteBoolean("oneMoment", true);
            json.WriteNumber("corruptedLeftOut", checkpoint.Corrupted);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteNumber("ephemeralLeftOut", Ephemeral);
        json.WriteStartArray("notes");
        foreach (var note in AllNotes())
            json.WriteStringValue(note);
        json.WriteEndArray();
        json.WriteEndObject();
    }
}
