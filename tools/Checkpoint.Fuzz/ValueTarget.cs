using System.Buffers.Binary;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Fuzz;

/// <summary>
/// Runs commands on a damaged Redis value. A paged value is too large for an input, so an input names a sound value and its damage:
/// <code>
///   u8 value | 4 * u8 command | each damage: u8 page | u16 offset, within the first 64 bytes if its highest bit is set | u8 byte
/// </code>
/// </summary>
public abstract class ValueTarget : Target
{
    private const int CommandCount = 4;
    private const int DamageBytes = 4;
    private const int HeadBytes = 64;

    /// <summary>The commands of one input may each read and write their limit, in several copies.</summary>
    protected override long AllocatedMax => 400 << 20;

    /// <summary>For each sound value, the commands that make it as the key "k", and the commands that an input can choose.</summary>
    protected abstract IEnumerable<(IEnumerable<string> Setup, string[] Commands)> Values { get; }

    private List<(FoundSection Section, string[] Commands)> Sound =>
        field ??= [.. Values.Select(value => (Make(value.Setup), value.Commands))];

    public override IEnumerable<byte[]> Seeds(string goldenFiles) =>
        from value in Sound.Index()
        from commands in Enumerable.Range(0, value.Item.Commands.Length).Chunk(2)
        select (byte[])[(byte)value.Index, (byte)commands[0], (byte)commands[^1], (byte)commands[0], 0, 0, 0xFF, 0x0F, 0, 1, 0xFF, 0x0F, 0];

    public override void Fit(byte[] input)
    {
        // An input has no lengths.
    }

    protected static IEnumerable<string> Repeat(int count, Func<int, string> lineOf) => Enumerable.Range(1, count).Select(lineOf);

    protected override Task DecodeAsync(ReadOnlyMemory<byte> input)
    {
        if (input.Length <= CommandCount)
            return Task.CompletedTask;
        var (sound, commands) = Sound[input.Span[0] % Sound.Count];
        var type = sound.Facts.Tag.Type;
        var value = Damaged(sound.Data.ToArray(), input.Span[(1 + CommandCount)..]);
        using var table = new KeyTable();
        table.Put("k", type, value);
        foreach (var number in input.Span.Slice(1, CommandCount))
            Run(table, commands[number % commands.Length], type, value);
        return Task.CompletedTask;
    }

    private static void Run(KeyTable table, string command, byte type, byte[] value)
    {
        if (command == "preview")
            CollectionPreview.Of(type, value.Length, (offset, length) => value.AsMemory((int)offset, length), first: 3);
        else
            table.Run(command);
    }

    private static byte[] Damaged(byte[] value, ReadOnlySpan<byte> damages)
    {
        for (; damages.Length >= DamageBytes; damages = damages[DamageBytes..])
        {
            var offset = BinaryPrimitives.ReadInt16LittleEndian(damages[1..]);
            var inPage = offset < 0 ? offset & (HeadBytes - 1) : offset % PagedTree.PageBytes;
            value[((damages[0] * PagedTree.PageBytes) + inPage) % value.Length] = damages[3];
        }

        return value;
    }

    private static FoundSection Make(IEnumerable<string> setup)
    {
        using var table = new KeyTable();
        foreach (var line in setup)
            table.Run(line);
        return table.TryPeek("k", 0, int.MaxValue)!.Value;
    }
}
