using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>What a change says of the sections that it names.</summary>
internal static class SectionOps
{
    /// <summary>Every section that <paramref name="op"/> names; a vector may name one several times.</summary>
    public static IEnumerable<SectionId> IdsOf(ContentOp op) => op switch
    {
        ContentOp.Transaction transaction => transaction.Changes.Select(IdOf),
        ContentOp.ExpireSections expire => expire.Ids,
        ContentOp.DeleteEphemeral owned => owned.Ids,
        ContentOp.Write write => write.Elements.Select(element => element.Id),
        _ => [IdOf(op)],
    };

    /// <summary>The section of a change that has only one, such as each part of a transaction.</summary>
    public static SectionId IdOf(ContentOp op) => op switch
    {
        ContentOp.Overwrite overwrite => overwrite.Id,
        ContentOp.CreateSection create => create.Id,
        ContentOp.DeleteSection delete => delete.Id,
        ContentOp.SetExpiration set => set.Id,
        ContentOp.Patch patch => patch.Id,
        ContentOp.Corrupt corrupt => corrupt.Id,
        ContentOp.IfUnchanged conditional => IdOf(conditional.Change),
        ContentOp.Write or ContentOp.Transaction or ContentOp.ExpireSections or ContentOp.DeleteEphemeral => throw Unknown(op),
    };

    /// <summary>The whole new content that a change gives its section, or null.</summary>
    public static WriteElement? ContentOf(ContentOp op) => op switch
    {
        ContentOp.CreateSection create => new(create.Id, 0, create.Data),
        ContentOp.Overwrite overwrite => new(overwrite.Id, 0, overwrite.Data),
        _ => null,
    };

    /// <summary>What trackers are told of a change that is no vector; null if nothing.</summary>
    public static SectionChangeKind? KindOf(ContentOp op) => op switch
    {
        ContentOp.CreateSection => SectionChangeKind.Created,
        ContentOp.DeleteSection => SectionChangeKind.Deleted,
        ContentOp.Overwrite or ContentOp.Patch => SectionChangeKind.Overwritten,
        ContentOp.DeleteEphemeral => SectionChangeKind.OwnerEnded,
        ContentOp.ExpireSections => SectionChangeKind.Expired,
        _ => null,
    };

    /// <summary>The orderer's clock found it due, but its time may have been set anew since (ais-ckpt 2.7).</summary>
    public static bool IsDue(SectionOutline? section, ContentOp.ExpireSections expire) => section?.ExpirationTime <= expire.Time;

    public static Exception Absent(SectionId id, long sequence) =>
        new InvalidOperationException($"Update {sequence} changes section {id}, which does not exist.");

    public static Exception Present(SectionId id, long sequence) =>
        new InvalidOperationException($"Update {sequence} creates section {id}, which exists.");

    public static Exception Unknown(ContentOp op) => new InvalidOperationException($"No rule applies {op.GetType().Name}.");
}
