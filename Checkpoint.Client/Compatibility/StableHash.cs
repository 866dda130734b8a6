using Checkpoint.Client.Compatibility;

namespace Checkpoint.Protocol;

/// <summary>A hash that is the same in every process and release.</summary>
[Obsolete("Use a hash of your own, such as one of System.IO.Hashing.", DiagnosticId = Obsoletions.Id)]
public static class StableHash
{
    /// <summary>The lower 32 bits of <see cref="Of64"/>.</summary>
    public static int Of(ReadOnlySpan<byte> bytes) => Checkpoint.StableHash.Of(bytes);

    /// <summary>FNV-1a with a final mix.</summary>
    public static ulong Of64(ReadOnlySpan<byte> bytes) => Checkpoint.StableHash.Of64(bytes);
}
