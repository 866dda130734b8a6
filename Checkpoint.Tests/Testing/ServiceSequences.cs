using System.Collections.Concurrent;
using Checkpoint.Testing;
using Checkpoint.Tests.Cluster;
using Checkpoint.Simulation;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using Xunit.Abstractions;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Testing;

/// <summary>Sequences of calls that nobody thought of: the fake answers each as three hosts do.</summary>
/// <remarks><c>CHECKPOINT_SEQUENCES=10000</c> makes that many, <c>CHECKPOINT_SEQUENCES_SEED</c> begins elsewhere.</remarks>
[Collection(SharedClusterCollection.Name)]
[Trait("Category", "Long")]
public sealed class ServiceSequences(SharedCluster cluster, ITestOutputHelper output)
{
    private const int CallsMax = 25;

    private static readonly string[] Ids = ["x", "y", "z", "_", "toolong"];
    private static readonly string[] Data = ["_", "1", "22", "4444", "88888888", "999999999"];
    private static readonly string[] Attributes =
        ["", " sections=2 size=8 id=4", " sections=1 size=8", " size=8 id=4", " flags=2 size=8 id=4", " flags=9 size=8 id=4", " flags=10 size=8 id=4", " hours=0 id=4"];

    [Fact(DisplayName = "Generated sequences of calls have the same outcomes at the fake and at three hosts")]
    public async Task Same_outcomes()
    {
        var count = int.Parse(Environment.GetEnvironmentVariable("CHECKPOINT_SEQUENCES") ?? "200");
        var first = ulong.Parse(Environment.GetEnvironmentVariable("CHECKPOINT_SEQUENCES_SEED") ?? "1");
        output.WriteLine($"{count} sequences from seed {first}");
        await using var service = new FakeCheckpointService(new FakeTimeProvider());
        await using var a = await service.ConnectAsync("a");
        await using var b = await service.ConnectAsync("b");
        var unknown = new ConcurrentQueue<string>();
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (number, _) =>
        {
            var seed = first + (ulong)number;
            var script = Draw(new SimRandom(seed));
            var hosts = await RunAsync(cluster.A.Client, cluster.B.Client, script);
            for (; hosts.Contains(ServiceCalls.Unknown, StringComparison.Ordinal); hosts = await RunAsync(cluster.A.Client, cluster.B.Client, script))
            {
                unknown.Enqueue($"seed {seed}\n{hosts}");
                Assert.True(unknown.Count <= 1 + (count / 1_000), string.Join('\n', unknown));
            }

            var fake = await RunAsync(a, b, script);
            Assert.True(hosts == fake, $"seed {seed}, at three hosts:\n{hosts}\nat the fake:\n{fake}");
        });
        output.WriteLine($"{unknown.Count} were run again, since a call ended in TIMEOUT: the machine stood still, and nobody knows what was done\n{string.Join('\n', unknown)}");
    }

    private static async Task<string> RunAsync(ICheckpointClient a, ICheckpointClient b, string script)
    {
        await using var calls = new ServiceCalls(a, b, Name("sequence"));
        return (await calls.RunAsync(script)).Actual;
    }

    private static string Draw(SimRandom random)
    {
        var calls = new List<string> { $"a open{random.Pick(Attributes)}", "b open-existing" };
        for (var left = random.Between(3, CallsMax); left > 0; left--)
            calls.Add($"{(random.Chance(0.5) ? "a" : "b")} {Call(random)}");
        return string.Join(';', calls);
    }

    private static string Call(SimRandom random)
    {
        var (id, data) = (random.Pick(Ids), random.Pick(Data));
        return random.Below(100) switch
        {
            < 12 => $"set {id} {data}",
            < 15 => $"set-late {id} {data}",
            < 17 => $"set-never {id} {data}",
            < 22 => $"try-create {id} {data}",
            < 25 => id == "_" ? "sections" : $"create-late {id} {data}", // A generated id is another one each time.
            < 28 => $"delete {id}",
            < 31 => $"try-delete {id}",
            < 36 => $"overwrite {id} {data}",
            < 44 => $"write {id} {random.Below(10)} {data}",
            < 49 => $"write-all {id} {random.Below(5)} {data} {random.Pick(Ids)} 0 {random.Pick(Data)}",
            < 56 => $"try-read {id}",
            < 60 => $"read {id} {random.Below(10)} {random.Below(10)}",
            < 63 => $"read-all {id} {random.Pick(Ids)}",
            < 70 => $"try-read-section {id}",
            < 72 => $"read-section {id} {random.Below(10)}",
            < 79 => $"try-set-if {id} {data}",
            < 82 => $"try-delete-if {id}",
            < 84 => $"delete-if {id}",
            < 85 => $"expire-late {id}",
            < 86 => $"try-expire-late-if {id}",
            < 88 => $"expire-never {id}",
            < 91 => "sections",
            < 93 => "status",
            < 94 => "retain 2",
            < 95 => "synchronize",
            < 96 => "activate",
            < 97 => "unlink",
            < 98 => "close",
            < 99 => "describe",
            _ => "open-existing",
        };
    }
}
