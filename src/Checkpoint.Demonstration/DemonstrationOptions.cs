namespace Checkpoint.Demonstration;

/// <summary>What run.sh or <c>checkpoint demo</c> says.</summary>
/// <param name="Directory">Everything that is written goes here.</param>
/// <param name="HostProgram">The <c>checkpointd</c> executable.</param>
/// <param name="NativeWorker">The program of samples/c/wordcount, to be used instead of the workers of samples/WordCount; or null.</param>
/// <param name="CommandLine">The program <c>checkpoint</c>, which runs native workers; null without them.</param>
/// <param name="KeepHosts">At the end every host that is gone is started again.</param>
public sealed record DemonstrationOptions(
    string File, string PieceName, PieceKind Piece, int Kills, int Seed, string Directory, string HostProgram,
    string? NativeWorker, string? CommandLine, bool KeepHosts)
{
    public string PidFile => Path.Combine(Directory, "pids");

    /// <summary>What hosts and managed workers prove to each other to know.</summary>
    public string SecretFile => Path.Combine(Directory, "secret");

    public string HoldFile => Path.Combine(Directory, "hold");

    /// <summary>For one step, counted from the last acknowledged piece.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(15);
}
