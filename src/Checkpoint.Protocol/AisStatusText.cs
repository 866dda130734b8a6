namespace Checkpoint.Protocol;

/// <summary>Status codes as the AIS headers spell them.</summary>
public static class AisStatusText
{
    /// <summary>Without the prefix, for example NOT_EXIST.</summary>
    public static string WordOf(AisStatus status) =>
        string.Concat(status.ToString().Select((letter, at) => at > 0 && char.IsAsciiLetterUpper(letter) ? $"_{letter}" : $"{letter}")).ToUpperInvariant();
}
