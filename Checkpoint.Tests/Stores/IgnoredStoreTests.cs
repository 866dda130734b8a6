using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Stores;

/// <summary>Each word of a history is a view: its protocol, and the nodes whose stores it requires.</summary>
public sealed class IgnoredStoreTests
{
    private static readonly Guid Cluster = new("11111111-0000-0000-0000-000000000000");
    private static readonly Guid Other = new("22222222-0000-0000-0000-000000000000");
    private static readonly HostId Host = new("a:1", 1);

    [Theory(DisplayName = "A store is stale if an older protocol has run without stores since, and its node has had no store after that")]
    [InlineData("10:a 10:", 1, true)]
    [InlineData("10:a 10: 11:b", 1, true)]
    [InlineData("10:a 10: 11:b 12:b", 1, true)]
    [InlineData("10:a 10: 11:a", 1, false)]
    [InlineData("10:a 10:b", 1, false)]
    [InlineData("10: 10:a", 2, false)]
    [InlineData("11:a 11:", 1, false)]
    [InlineData("10:a 10:", 0, false)]
    [InlineData("10:a 10:", 3, false)] // The journal is older than the store, which stops the start.
    public void Own_cluster(string history, long writtenInView, bool isStale) =>
        Assert.Equal(isStale, StoreRules.WasIgnored(StoreOf(Cluster, writtenInView), "a", ViewsOf(history)));

    [Theory(DisplayName = "The store of another cluster is stale in the same cases, whatever its last view was")]
    [InlineData("10:", true)]
    [InlineData("10:a", false)]
    [InlineData("", false)]
    public void Other_cluster(string history, bool isStale) =>
        Assert.Equal(isStale, StoreRules.WasIgnored(StoreOf(Other, writtenInView: 9), "a", ViewsOf(history)));

    private static StoreContents StoreOf(Guid cluster, long writtenInView) =>
        new(new(Other, "a", writtenInView, writtenInView, ReplacesDamaged: false), cluster, []);

    private static List<View> ViewsOf(string history) =>
    [
        .. history.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select((word, index) => new View(index + 1, [Host], [1], [], [], Host)
        {
            Cluster = Cluster,
            Protocol = int.Parse(word[..2], System.Globalization.CultureInfo.InvariantCulture),
            RequiredStores = [.. word[3..].Select(node => new RequiredStore(Guid.Empty, $"{node}", Host, index + 1, 0))],
        }),
    ];
}
