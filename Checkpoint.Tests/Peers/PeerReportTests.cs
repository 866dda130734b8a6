using System.Text;
using System.Text.Json;
using Checkpoint.Trials.Peers;

namespace Checkpoint.Tests.Peers;

public sealed class PeerReportTests
{
    [Fact(DisplayName = "The table has medians, and ratios above 1 where we are faster")]
    public void Table()
    {
        var text = new StringWriter { NewLine = "\n" };

        Report("c-sync-256k-1", "c-create-64b").WriteText(text);

        Assert.Equal(
            """
            | row            | p50 µs | Redis | ratio | p99 µs | Redis | ratio | throughput |    Redis | ratio | CPU µs | Redis | Valkey |                Redis otherwise |
            | -------------- | -----: | ----: | ----: | -----: | ----: | ----: | ---------: | -------: | ----: | -----: | ----: | -----: | -----------------------------: |
            | c-sync-256k-1  |  200.0 | 100.0 |  0.50 |  500.0 | 250.0 |  0.50 |  1049 MB/s | 524 MB/s |  2.00 |   80.0 |  40.0 |      - | Unix socket: 50.0 µs, 524 MB/s |
            | c-create-64b-8 |  200.0 |     - |     - |  500.0 |     - |     - |     4000/s |        - |     - |   80.0 |     - |      - |                              - |

            """,
            text.ToString()[..text.ToString().IndexOf("\nMedians", StringComparison.Ordinal)]);
    }

    [Fact(DisplayName = "JSON has every round")]
    public void Json()
    {
        var bytes = new MemoryStream();

        Report("c-sync-256k-1", "c-create-64b").WriteJson(bytes);

        using var json = JsonDocument.Parse(bytes.ToArray());
        var rows = json.RootElement.GetProperty("rows");
        Assert.Equal(
            """{"row":"c-sync-256k-1","sizeBytes":262144,"outstanding":1,"p50Ratio":0.5,"p99Ratio":0.5,"operationsPerSecondRatio":2,"checkpoint":{"p50Microseconds":200,"p99Microseconds":500,"cpuMicroseconds":80,"operationsPerSecond":4000,"megabytesPerSecond":1048.576,"rounds":[{"p50Microseconds":100,"p99Microseconds":400,"cpuMicroseconds":70,"operationsPerSecond":3000,"megabytesPerSecond":786.432},{"p50Microseconds":300,"p99Microseconds":600,"cpuMicroseconds":90,"operationsPerSecond":5000,"megabytesPerSecond":1310.72}]},"redis":{"p50Microseconds":100,"p99Microseconds":250,"cpuMicroseconds":40,"operationsPerSecond":2000,"megabytesPerSecond":524.288,"rounds":[{"p50Microseconds":100,"p99Microseconds":250,"cpuMicroseconds":40,"operationsPerSecond":2000,"megabytesPerSecond":524.288}]},"redisSocket":{"p50Microseconds":50,"p99Microseconds":60,"cpuMicroseconds":0,"operationsPerSecond":2000,"megabytesPerSecond":524.288,"rounds":[{"p50Microseconds":50,"p99Microseconds":60,"cpuMicroseconds":0,"operationsPerSecond":2000,"megabytesPerSecond":524.288}]}}""",
            JsonSerializer.Serialize(rows[0]));
        Assert.Equal(["row", "sizeBytes", "outstanding", "checkpoint"], rows[1].EnumerateObject().Select(property => property.Name));
        Assert.Equal(310, json.RootElement.GetProperty("bytesPerSection").GetProperty("checkpoint").GetInt32());
    }

    private static PeerReport Report(params string[] names)
    {
        var rows = names.SelectMany(PeerRow.Of).ToList();
        var report = new PeerReport(rows);
        foreach (var row in rows)
        {
            report.Add(row, PeerService.Checkpoint, new PeerSample(100, 400, 3000) { CpuMicroseconds = 70 });
            report.Add(row, PeerService.Checkpoint, new PeerSample(300, 600, 5000) { CpuMicroseconds = 90 });
            if (row.Services.Count == 1)
                continue;
            report.Add(row, PeerService.Redis, new PeerSample(100, 250, 2000) { CpuMicroseconds = 40 });
            report.Add(row, PeerService.RedisSocket, new PeerSample(50, 60, 2000));
        }

        report.AddMemory(PeerRow.Of("memory")[0], PeerService.Checkpoint, 310);
        return report;
    }
}
