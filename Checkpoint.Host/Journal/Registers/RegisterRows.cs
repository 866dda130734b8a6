using Checkpoint.Protocol;

namespace Checkpoint.Host.Journal;

/// <summary>The rows of one persistence id, as the value of a register (docs/WIRE.md, "Registers").</summary>
/// <param name="Highest">The last sequence number that was written. It outlives its row.</param>
public sealed record RegisterRows(long Highest, IReadOnlyList<RegisterRows.Row> Rows)
{
    private const byte Version = 1;
    private const int RowMinBytes = 20;

    /// <exception cref="RegisterException">The value is malformed, or of a later release.</exception>
    public static RegisterRows Decode(string key, ReadOnlyMemory<byte> value)
    {
        if (value.IsEmpty)
            return new(0, []);
        try
        {
            var from = new WireReader(value);
            if (from.U8() is var version and not Version)
                throw new WireFormatException($"it has version {version}, and this release reads version {Version}");
            var highest = from.I64();
            var rows = new Row[from.Count(RowMinBytes)];
            for (var index = 0; index < rows.Length; index++)
                rows[index] = new(from.I64(), from.I32(), from.Text(), from.Bytes());
            from.End();
            return new(highest, rows);
        }
        catch (WireFormatException e)
        {
            throw new RegisterException($"the journal's value {key} cannot be read: {e.Message}", isUnwritten: true, e);
        }
    }

    public byte[] Encode()
    {
        var to = new WireWriter();
        to.U8(Version);
        to.I64(Highest);
        to.U32((uint)Rows.Count);
        foreach (var row in Rows)
        {
            to.I64(row.Sequence);
            to.I32(row.Serializer);
            to.Text(row.Manifest);
            to.Bytes(row.Message.Span);
        }

        return to.ToArray();
    }

    public sealed record Row(long Sequence, int Serializer, string Manifest, ReadOnlyMemory<byte> Message);
}
