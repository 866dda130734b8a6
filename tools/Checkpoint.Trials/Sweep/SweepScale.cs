namespace Checkpoint.Trials.Sweep;

/// <summary>The surroundings in which each call is timed.</summary>
/// <param name="Bytes">Of a value.</param>
/// <param name="Sections">Of the checkpoint that is called; also the keys, entries or elements of a collection.</param>
/// <param name="Handles">Idle handles of the calling program.</param>
/// <param name="Checkpoints">Other checkpoints.</param>
/// <param name="Clients">Other clients of the host, each with an open handle.</param>
internal sealed record SweepScale(string Name, int Bytes, int Sections, int Handles, int Checkpoints, int Clients)
{
    public const string Names = "usual,large,sections,handles,checkpoints,clients";

    private const int Factor = 10;

    /// <summary>The usual scale comes first. Each of the others changes one thing, except that large values have fewer sections.</summary>
    public static SweepScale[] Of(TrialOptions options)
    {
        var usual = new SweepScale(
            "usual", Bytes: 200, options.Number("sections"), options.Number("handles"), Checkpoints: 100, Clients: 20);
        return
        [
            usual,
            usual with { Name = "large", Bytes = 64 * 1024, Sections = Math.Min(usual.Sections, 100) },
            usual with { Name = "sections", Sections = Factor * usual.Sections },
            usual with { Name = "handles", Handles = Factor * usual.Handles },
            usual with { Name = "checkpoints", Checkpoints = Factor * usual.Checkpoints },
            usual with { Name = "clients", Clients = Factor * usual.Clients },
        ];
    }
}
