namespace Checkpoint.Cli.Migration;

/// <summary>Groups keys into calls to a host.</summary>
internal static class KeyBatches
{
    /// <summary>Of one call, unless one key is larger. The smallest hosts take that much.</summary>
    public const int BytesMax = 512 * 1024;

    private const int CountMax = 1024;

    public static long BytesOf(SourceKey key) => key.Name.Length + (key.Large?.Size ?? key.Change!.Data.Length);

    public static IEnumerable<List<SourceKey>> Of(IEnumerable<SourceKey> keys) => Of(keys, BytesOf);

    public static IEnumerable<List<T>> Of<T>(IEnumerable<T> keys, Func<T, long> bytesOf)
    {
        List<T> batch = [];
        long bytes = 0;
        foreach (var key in keys)
        {
            if (batch.Count == CountMax || (batch.Count > 0 && bytes + bytesOf(key) > BytesMax))
            {
                yield return batch;
                batch = [];
                bytes = 0;
            }

            batch.Add(key);
            bytes += bytesOf(key);
        }

        if (batch.Count > 0)
            yield return batch;
    }
}
