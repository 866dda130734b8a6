using System.Security.Cryptography;
using System.Text;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Checkpoints;
using Checkpoint.Tests.Host.Configuration;

namespace Checkpoint.Tests.Protocol;

/// <summary>A cluster is upgraded host by host, while programs run on with the library that they have loaded: what is said may not change in silence.</summary>
public sealed class VersionsTests
{
    /// <summary>The protocol of the first golden samples. Each later one has only added to them.</summary>
    private const int First = 4;

    [Fact(DisplayName = "Hosts of one protocol version say the same bytes to one another, and write the same rows")]
    public void Hosts()
    {
        var limits = HostConfiguration.From(NodeText.Parse($"{NodeText.Right}checkpoint.store.level = memory\n")).Node.ComparedLimits();
        var said = SamplesOf(First)
            .Concat(CheckpointEventCodecTests.Golden.Select(row => $"{row[0]} {row[1]}"))
            .Concat(CheckpointMessageCodecTests.Messages.Select(message => Convert.ToHexString(CheckpointMessageCodec.Encode(message, now: 0))))
            .Concat(limits.Where(limit => limit.Key != HelloRules.Release).Select(limit => limit.ToString()));

        AssertPinned(
            said, First, (4, "C05BF318E1B984EF"),
            "A released protocol never changes: add a kind that only an unreleased protocol sends");
    }

    [Theory(DisplayName = "What a released protocol has added keeps its bytes")]
    [InlineData(5, "B115FA5BA10781A5")]
    [InlineData(6, "34E6272F5FDF0483")]
    [InlineData(7, "B958D6727A578AD9")]
    [InlineData(8, "A52B99AAF52448F1")]
    [InlineData(9, "CB5313FFE7E1E9E7")]
    [InlineData(10, "C9B58EAA4FA95885")]
    [InlineData(11, "CD4DD30152661807")]
    public void Additions(int protocol, string hash) => AssertPinned(
        SamplesOf(protocol), protocol, (protocol, hash),
        "A released protocol never changes: add a kind that only an unreleased protocol sends");

    [Fact(DisplayName = "Programs of one protocol version say and are told the same bytes, with whatever release's library")]
    public void Sessions() => AssertPinned(
        File.ReadAllLines(Golden("Sessions", "session-golden.txt")), SessionProtocol.Version, (1, "E11CB1C95055ADEE"),
        "Programs run on while their host is upgraded: it has to understand them, and they it");

    private static IEnumerable<string> SamplesOf(int protocol) => File.ReadAllLines(Golden("Replication", "hosts-golden.txt"))
        .Concat(File.ReadAllLines(Golden("Content", "content-golden.txt")))
        .Where(line => ProtocolOf(line) == protocol);

    /// <summary>The name of a sample has "v6-" if protocol 6 has added it, and no such mark if protocol 4 had it.</summary>
    private static int ProtocolOf(string sample) => Enumerable.Range(First + 1, HostProtocol.Version - First)
        .FirstOrDefault(protocol => sample.Contains($"v{protocol}-", StringComparison.Ordinal), First);

    private static void AssertPinned(IEnumerable<string> said, int version, (int, string) pinned, string rule)
    {
        var hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', said))))[..16];
        Assert.True((version, hash) == pinned, $"The golden bytes are others: {(version, hash)}, not {pinned}. {rule}; where only an example was added, pin them anew here.");
    }

    private static string Golden(string folder, string file) => Path.Combine(AppContext.BaseDirectory, "Protocol", folder, file);
}
