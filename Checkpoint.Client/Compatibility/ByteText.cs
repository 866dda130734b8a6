using Checkpoint.Client.Compatibility;

namespace Checkpoint.Protocol;

/// <summary>Formats bytes that are mostly text.</summary>
[Obsolete("Use ToString of SectionId or CheckpointName.", DiagnosticId = Obsoletions.Id)]
public static class ByteText
{
    /// <summary>The bytes as UTF-8, with control characters and invalid bytes as \xNN.</summary>
    public static string Of(ReadOnlySpan<byte> bytes) => Checkpoint.ByteText.Of(bytes);
}
