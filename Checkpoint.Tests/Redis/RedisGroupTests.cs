using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>What the comparison with Redis cannot show about consumer groups.</summary>
public sealed class RedisGroupTests : ConnectedRedisTests
{
    [Fact(DisplayName = "The preview of a stream shows its entries, and not the records of its groups")]
    public async Task Preview()
    {
        await Client.SayAsync("XADD s 1 f v; XADD s 2 f v; XDEL s 1");

        Assert.Contains("2-0", await Client.SayAsync("XGROUP CREATE s g 0; XREADGROUP GROUP g c STREAMS s >"));
        var preview = CollectionPreview.Of((byte)KeyType.Stream, Stored().Length, (offset, length) => Stored().Slice((int)offset, length), 0);
        Assert.Equal(["2-0", "f: v"], Assert.Single(preview.Rows));

        ReadOnlyMemory<byte> Stored() => Cluster.Content["zero"].TryPeek("s", 0, 4096)!.Value.Data;
    }

    [Fact(DisplayName = "Workers get the entries of a stream that has filled its database")]
    public async Task Full_database()
    {
        await Cluster.LimitAsync("zero", "1MiB");
        await Client.SayAsync("XGROUP CREATE s g 0 MKSTREAM");
        var added = await Client.PipelineAsync([.. Enumerable.Repeat<string[]>(["XADD", "s", "*", "f", new('j', 4000)], 260)]);
        Assert.StartsWith("OOM", added[^1].Text);

        var delivered = await Client.CallAsync("XREADGROUP", "GROUP", "g", "c", "COUNT", "200", "STREAMS", "s", ">");

        Assert.Equal(200, delivered.Items?[0].Items![1].Items!.Count);
    }

    [Fact(DisplayName = "A consumer that polls in vain writes once per second")]
    public async Task Polling()
    {
        const string Poll = "XREADGROUP GROUP g c STREAMS s >";
        await Client.SayAsync($"XGROUP CREATE s g 0 MKSTREAM; {Poll}");
        Cluster.Hosts[0].Commits.Clear();

        await Client.SayAsync(Poll);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        await Client.SayAsync(Poll);
        await Client.SayAsync(Poll);

        Assert.Single(Cluster.Hosts[0].Commits);
    }

    [Fact(DisplayName = "migrate knows just the commands that the server has")]
    public void Names() => Assert.Equal(KeyCommand.All.Keys.Union(ClientCommand.All.Keys).Order(), RedisCommandNames.Supported.Order());
}
