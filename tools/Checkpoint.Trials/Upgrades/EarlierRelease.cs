namespace Checkpoint.Trials.Upgrades;

/// <summary>The programs of the last release.</summary>
/// <param name="Folder">Its build output.</param>
internal sealed record EarlierRelease(string Folder)
{
    public const string Name = "0.10";
    public const string Commit = "41a6b612";

    /// <summary>The newest that it speaks.</summary>
    public const int Protocol = 11;

    public string[] Host => [$"{Folder}/Checkpoint.Host/release/checkpointd"];

    public string Tool => $"{Folder}/Checkpoint.Cli/release/checkpoint";

    public string Hello => $"{Folder}/Hello/release/Hello";

    /// <summary>The folder of its C library.</summary>
    public string Library => Path.GetFullPath("../../../Checkpoint.Native/build", Folder);

    /// <summary>The trial must have been set up with the step use_release.</summary>
    public static EarlierRelease Of(TrialOptions options) => new(options.Text("previous-build"));
}
