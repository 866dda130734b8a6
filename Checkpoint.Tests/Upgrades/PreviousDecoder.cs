using System.Buffers;
using System.Reflection;
using System.Runtime.Loader;

namespace Checkpoint.Tests.Upgrades;

/// <summary>The codecs of the previous release, loaded from its build.</summary>
internal sealed class PreviousDecoder(string folder) : AssemblyLoadContext
{
    private Assembly Codecs => field ??= LoadFromAssemblyName(new("Checkpoint.Protocol"));

    /// <summary>Decodes the bytes with that codec, and encodes the result again.</summary>
    public byte[] RoundTrip(string codec, ReadOnlyMemory<byte> bytes)
    {
        var type = Codecs.GetType($"Checkpoint.Protocol.{codec}", throwOnError: true)!;
        var encoded = type.GetMethod("Encode")!.Invoke(null, [type.GetMethod("Decode")!.Invoke(null, [bytes])])!;
        return encoded as byte[] ?? ((ReadOnlySequence<byte>)encoded).ToArray();
    }

    protected override Assembly? Load(AssemblyName assemblyName) => assemblyName.Name!.StartsWith("Checkpoint.", StringComparison.Ordinal)
        ? LoadFromAssemblyPath(Path.Combine(folder, $"{assemblyName.Name}.dll"))
        : null;
}
