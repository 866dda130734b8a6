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

    /// <summary>That loss, if it may concern this export and the operator has not accepted it.</summary>
    public SessionProtocol.Loss? OpenLoss { get; set; }

    /// <summary>The exports of lost content that the mirror keeps, if this export is of its copy.</summary>
    public IReadOnlyList<string> KeptFiles { get; set; } = [];

    public bool ShowsLoss => LossText is not null;

    /// <summary>All names that the hosts have, including those that were not requested or could not be read.</summary>
    public HashSet<CheckpointName> Existing { get; } = [];

    private int Ephemeral => Leaders + Checkpoints.Sum(checkpoint => checkpoint.Ephemeral);

    private (string What, string Next)? LossText => OpenLoss is not { } loss
        ? KeptText
        : ($"{path} is written, but the hosts have lost {CheckpointsText.Of(loss.Count, loss.Names)}",
            "keep the earlier backups, and restore what you need with 'checkpoint import'. "
            + $"Then add --accept-loss {DurationText.OfTime(loss.FoundAt)} to this command; a later loss fails it again");

    /// <summary>No option accepts this loss, because a mirror whose exports are at their bound does not show a later one.</summary>
    private (string What, string Next)? KeptText => KeptFiles.Count == 0
        ? null
        : ($"{path} is written, but the cluster has lost or restored content, which the mirror keeps in {string.Join(", ", KeptFiles)}",
            "keep the earlier backups, and restore what you need with 'checkpoint import'. Then move these files out of that directory");

    /// <param name="toError">Standard output carries the export itself.</param>
    public void Write(Invocation invocation, bool toError)
    {
        var terminal = invocation.Terminal;
        if (invocation.Json && toError)
        {
            terminal.Error.WriteLine(JsonOutput.ToText(ToJson(), ExportShapes.Default.ExportJson));
        }
        else if (invocation.Json)
        {
            JsonOutput.Document(terminal, ToJson(), ExportShapes.Default.ExportJson);
        }
        else
        {
            foreach (var note in AllNotes())
                terminal.Error.WriteLine($"checkpoint: note: {note}");
            var (sections, bytes) = (Checkpoints.Sum(checkpoint => checkpoint.Sections), Checkpoints.Sum(checkpoint => checkpoint.Bytes));
            (toError ? terminal.Error : terminal.Out).WriteLine($"{path}: {Checkpoints.Count} checkpoints with {sections} sections, {SizeText.Of(bytes)}");
            if (LossText is { } loss)
                terminal.Error.WriteLine($"checkpoint: {loss.What}\n  next: {loss.Next}");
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

    private ExportJson ToJson()
    {
        var rows = Checkpoints.Select(checkpoint =>
            new ExportedCheckpointJson($"{checkpoint.Name}", checkpoint.Sections, checkpoint.Bytes, OneMoment: true, checkpoint.Corrupted));
        return new(path, rows, Ephemeral, LossText is { } loss ? AllNotes().Append($"{loss.What}; {loss.Next}") : AllNotes());
    }
}

internal sealed record ExportJson(
    string File, IEnumerable<ExportedCheckpointJson> Checkpoints, int EphemeralLeftOut, IEnumerable<string> Notes);

/// <param name="OneMoment">Always true, because each checkpoint comes from a snapshot. Scripts written for 0.10 read it.</param>
internal sealed record ExportedCheckpointJson(string SafCkpt, int Sections, long Bytes, bool OneMoment, int CorruptedLeftOut);
