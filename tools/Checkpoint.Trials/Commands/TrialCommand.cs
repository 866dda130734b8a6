using System.CommandLine;

namespace Checkpoint.Trials.Commands;

/// <summary>All that the command line knows about one trial.</summary>
/// <param name="Help">Its first line stands in the list of all trials.</param>
/// <param name="SetUp">
/// Gives calls of the shell functions in <c>lib/</c>, with spaces between their words. It throws <see cref="FormatException"/> for options
/// that do not go together.
/// </param>
/// <param name="Create">It is null if <see cref="Start"/> runs another program.</param>
public sealed record TrialCommand(
    string Name, string Help, Option[] Options, Func<TrialOptions, string[]> SetUp, Func<TrialOptions, Trial>? Create)
{
    /// <summary>The last call, which also gets the trial's name and options.</summary>
    public Func<TrialOptions, string> Start { get; init; } = _ => Steps.RunTrial;
}
