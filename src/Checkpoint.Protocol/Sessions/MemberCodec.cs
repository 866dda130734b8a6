using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="Members"/>.</summary>
internal static class MemberCodec
{
    /// <summary>With two empty texts.</summary>
    private const int RowMinBytes = 28;

    public static void Write(WireWriter to, Members members)
    {
        to.I64(members.View);
        to.U32(members.Self);
        to.U32((uint)members.Rows.Count);
        foreach (var row in members.Rows)
        {
            to.U32(row.Id);
            to.Text(row.NodeName);
            to.Text(row.Address);
            to.I64(row.BootTime);
            to.I64(row.Since);
        }
    }

    public static Members Read(ref WireReader from)
    {
        var (view, self, rows) = (from.I64(), from.U32(), new MemberRow[from.Count(RowMinBytes)]);
        for (var i = 0; i < rows.Length; i++)
            rows[i] = new(from.U32(), from.Text(), from.Text(), from.I64(), from.I64());
        return new(view, self, rows);
    }

    /// <summary>An upper bound of the encoded size.</summary>
    public static long SizeOf(Members members) => 16 + members.Rows.Sum(row => RowMinBytes + (4L * (row.NodeName.Length + row.Address.Length)));
}
