namespace Checkpoint.Redis;

/// <summary>The bytes of <see cref="ContentOp.Transaction.Events"/> (docs/WIRE.md, "Content").</summary>
internal static class KeyEventCodec
{
    /// <param name="events">Each with the index of the change of its key.</param>
    public static byte[] Encode(IEnumerable<(int Change, string Name)> events)
    {
        var bytes = new WireWriter();
        foreach (var (change, name) in events)
        {
            bytes.I32(change);
            bytes.Text(name);
        }

        return bytes.Written.ToArray();
    }

    public static List<(SectionId Key, string Name)> Decode(ContentOp.Transaction transaction)
    {
        List<(SectionId, string)> events = [];
        var from = new WireReader(transaction.Events);
        while (from.Remaining > 0)
            events.Add((IdOf(transaction.Changes[from.I32()]), from.Text()));
        return events;
    }

    private static SectionId IdOf(ContentOp change) => change switch
    {
        ContentOp.CreateSection create => create.Id,
        ContentOp.Overwrite overwrite => overwrite.Id,
        ContentOp.Patch patch => patch.Id,
        ContentOp.SetExpiration set => set.Id,
        _ => ((ContentOp.DeleteSection)change).Id,
    };
}
