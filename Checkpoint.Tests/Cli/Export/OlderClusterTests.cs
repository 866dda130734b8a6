using Checkpoint.Cli.Export;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Cli.Export;

public sealed class OlderClusterTests
{
    [Fact(DisplayName = "A list of 20 jobs of 3 kB is imported into a cluster of release 0.6 in that release's pages")]
    public void Newer_pages()
    {
        var jobs = Enumerable.Range(0, 20).Select(number => Enumerable.Repeat((byte)number, 3_000).ToArray()).ToList();
        var list = (ElementList)CollectionValue.Empty(KeyType.List, TreeVersion.Second);
        jobs.ForEach(job => list.Insert(list.Count, job));
        var (type, data) = list.Encode(mayPage: true);
        Assert.Equal(8, RedisKeys.ProtocolOf(type, data.Span));

        var older = CheckpointImporter.ForProtocol(new("jobs", AisTime.End, data, new(type, Fencing: 1)), protocol: 7);

        Assert.Equal(6, RedisKeys.ProtocolOf(type, older.Data.Span));
        Assert.Equal(jobs, ((ElementList)CollectionValue.Open(type, older.Data)).Range(0, 20).Select(job => job.ToArray()));
    }
}
