using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The rows of <see cref="Takeovers"/>; a time that there is none of is -1.</summary>
internal static class TakeoverCodec
{
    private const int SizeMinBytes = 76;

    public static void Write(WireWriter to, Takeovers takeovers)
    {
        to.U32((uint)takeovers.Rows.Count);
        foreach (var row in takeovers.Rows)
        {
            to.I64(row.View);
            to.Host(row.Without);
            to.I64(row.At);
            to.I64(row.Found);
            to.I64(row.Decided);
            to.I64(row.Leased ?? -1);
            to.I64(row.Served);
            to.I64(row.Written ?? -1);
            to.I64(row.Opened ?? -1);
        }
    }

    public static Takeovers Read(ref WireReader from)
    {
        var rows = new TakeoverRow[from.Count(SizeMinBytes)];
        for (var i = 0; i < rows.Length; i++)
            rows[i] = new TakeoverRow(from.I64(), from.Host(), from.I64(), from.I64(), from.I64(), Time(ref from), from.I64(), Time(ref from), Time(ref from));
        return new Takeovers(rows);
    }

    private static long? Time(ref WireReader from) => from.I64() is >= 0 and var time ? time : null;
}
