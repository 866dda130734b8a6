using Checkpoint.Protocol.Collections;

namespace Checkpoint.Fuzz;

/// <summary>
/// A string that a client has SET and then uses as a HyperLogLog. An input is repeated to the length of a dense one, too.
/// </summary>
public sealed class HyperLogLogTarget : Target
{
    private const int DenseBytes = 12_304;

    private static readonly string[] Commands = ["pfcount k", "pfadd k a b c", "pfmerge m k", "pfcount k m"];

    public override IReadOnlySet<string> Files { get; } =
        new HashSet<string> { "HyperLogLog.cs", "HyperLogLogCodec.cs", "HyperLogLogCommands.cs" };

    public override IReadOnlySet<string> Elsewhere { get; } = new HashSet<string>();

    protected override long AllocatedMax => 4 << 20;

    public override IEnumerable<byte[]> Seeds(string goldenFiles)
    {
        using var table = new KeyTable();
        foreach (var count in (int[])[0, 3, 1600])
        {
            table.Run(string.Join(' ', ["pfadd", "k", .. Enumerable.Range(0, count).Select(number => $"{number}")]));
            yield return table.TryPeek("k", 0, int.MaxValue)!.Value.Data.ToArray();
        }

        yield return [.. "HYLL"u8, .. new byte[12], 0xFF, 0x41, 0x07];
    }

    public override void Fit(byte[] input)
    {
        // The string has no length in it.
    }

    protected override Task DecodeAsync(ReadOnlyMemory<byte> input)
    {
        Use(input);
        if (!input.IsEmpty)
            Use(Enumerable.Range(0, DenseBytes).Select(index => input.Span[index % input.Length]).ToArray());
        return Task.CompletedTask;
    }

    private static void Use(ReadOnlyMemory<byte> value)
    {
        using var table = new KeyTable();
        table.Put("k", (byte)KeyType.Text, value);
        foreach (var command in Commands)
            table.Run(command);
    }
}
