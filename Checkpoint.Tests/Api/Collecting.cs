namespace Checkpoint.Tests.Api;

/// <summary>LINQ's <c>ToListAsync</c> is ambiguous in this project, which compiles against the dependencies of Akka.Persistence.Sql.</summary>
internal static class Collecting
{
    public static async Task<List<T>> CollectAsync<T>(this IAsyncEnumerable<T> source)
    {
        List<T> items = [];
        await foreach (var item in source)
            items.Add(item);
        return items;
    }
}
