namespace Checkpoint.Protocol;

/// <summary>
/// In a commit, an expiration time can stand for a duration. The client's host turns it into a time, so the client's clock does not count,
/// and no other host ever sees one. It lies in the lowest quarter of the numbers, far below any time that a client sends.
/// </summary>
internal static class RelativeExpirations
{
    /// <summary>Every number below it stands for a duration.</summary>
    public const long LowestTime = long.MinValue / 2;

    /// <param name="duration">Nanoseconds, not negative.</param>
    public static long Of(long duration) => duration < LowestTime - long.MinValue ? long.MinValue + duration : AisTime.End;

    public static bool AreIn(ContentOp op) => op switch
    {
        ContentOp.CreateSection create => create.ExpirationTime < LowestTime,
        ContentOp.Set set => set.ExpirationTime < LowestTime,
        ContentOp.SetExpiration set => set.ExpirationTime < LowestTime,
        ContentOp.IfUnchanged conditional => AreIn(conditional.Change),
        ContentOp.Transaction transaction => transaction.Changes.Any(AreIn),
        _ => false,
    };

    /// <param name="now">Nanoseconds since 1970 UTC.</param>
    public static ContentOp Resolve(ContentOp op, long now) => op switch
    {
        ContentOp.CreateSection create => create with { ExpirationTime = TimeOf(create.ExpirationTime, now) },
        ContentOp.Set set => set with { ExpirationTime = TimeOf(set.ExpirationTime, now) },
        ContentOp.SetExpiration set => set with { ExpirationTime = TimeOf(set.ExpirationTime, now) },
        ContentOp.IfUnchanged conditional => conditional with { Change = Resolve(conditional.Change, now) },
        ContentOp.Transaction transaction => transaction with { Changes = [.. transaction.Changes.Select(one => Resolve(one, now))] },
        _ => op,
    };

    private static long TimeOf(long expiration, long now) =>
        expiration < LowestTime ? Saturating.Add(now, expiration - long.MinValue) : expiration;
}
