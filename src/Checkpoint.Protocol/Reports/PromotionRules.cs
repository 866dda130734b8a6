namespace Checkpoint.Protocol;

/// <summary>What a promotion may do with a checkpoint that its target has already.</summary>
internal enum Replacement
{
    /// <summary>No program has written it.</summary>
    Free,

    /// <summary>It takes <c>--replace</c>.</summary>
    OnRequest,

    /// <summary>A program may have written it since an earlier attempt, whose options were not meant for those writes.</summary>
    Refused,
}

/// <summary>The earlier attempts of a promotion.</summary>
/// <param name="BeganAt">Nanoseconds since 1970 UTC.</param>
/// <param name="Importers">Their sessions at the target, as far as the mirror knows them.</param>
internal sealed record EarlierAttempts(long BeganAt, IReadOnlyList<SessionId> Importers);

/// <summary>Keeps a promotion from undoing writes. An empty checkpoint proves nothing, because programs may have emptied it.</summary>
internal static class PromotionRules
{
    /// <param name="earlier">Null in the first attempt.</param>
    public static Replacement Judge(WriteHistory writes, EarlierAttempts? earlier)
    {
        if (!writes.MayHaveWrites)
            return Replacement.Free;
        if (earlier is null)
            return Replacement.OnRequest;
        if (writes.IsOnlyBy(earlier.Importers))
            return Replacement.Free;
        return writes.MayHaveWritesAfter(earlier.BeganAt) ? Replacement.Refused : Replacement.OnRequest;
    }
}
