using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Applies a client's <see cref="PastExpiration"/> by the orderer's clock. Pure.</summary>
internal static class PastExpirations
{
    /// <summary>A time that is further past is a duration that was given by mistake. A nearer one is a time whose call was late.</summary>
    private const long Year = 365 * 24 * 3600 * AisTime.NanosecondsPerSecond;

    /// <param name="wall">Nanoseconds since 1970 UTC.</param>
    /// <returns>The op to order, or null: it is to be refused.</returns>
    public static ContentOp? Judge(ContentOp op, PastExpiration rule, long wall) => op switch
    {
        ContentOp.CreateSection create when rule.HasFlag(PastExpiration.IsForEverAtCreate) && create.ExpirationTime < wall - Year =>
            create with { ExpirationTime = AisTime.End },
        ContentOp.SetExpiration set when rule.HasFlag(PastExpiration.IsRefusedAtSet) && set.ExpirationTime <= wall => null,
        _ => op,
    };
}
