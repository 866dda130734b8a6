namespace Checkpoint.Cli.Libraries;

/// <summary>A shared library as the dynamic loader resolves it.</summary>
/// <param name="Name">The name that the program asks for.</param>
/// <param name="Path">Null if the loader finds none.</param>
internal sealed record LoadedLibrary(string Name, string? Path)
{
    public const string Ours = "Checkpoint";

    public bool IsMembership => Name.StartsWith("libSaClm.so", StringComparison.Ordinal);

    public bool IsCheckpoint => Name.StartsWith("libSaCkpt.so", StringComparison.Ordinal);

    /// <summary>Vendors use the same file names, so this looks for a text that every release of one vendor contains.</summary>
    /// <returns>Null if there is no file.</returns>
    public string? ReadVendor()
    {
        if (Path is null)
            return null;

        ReadOnlySpan<byte> content = File.ReadAllBytes(Path);
        if (content.IndexOf("CHECKPOINT_SOCKET"u8) >= 0)
            return Ours;
        if (content.IndexOf("libopensaf_core.so"u8) >= 0)
            return "OpenSAF";
        return content.IndexOf("libcoroipcc.so"u8) >= 0 ? "openais" : "unknown";
    }
}
