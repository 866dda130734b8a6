using System.Text.Json;

namespace Checkpoint.Trials.Peers;

/// <summary>What all rounds together showed.</summary>
public sealed class PeerReport(IReadOnlyList<PeerRow> rows)
{
    private const double BytesPerMegabyte = 1_000_000;

    /// <summary>From this size on megabytes say more than operations.</summary>
    private const int LargeBytes = 256 * 1024;

    private readonly Dictionary<(PeerRow Row, PeerService Service), List<PeerSample>> _samples = [];
    private readonly List<(PeerRow Row, PeerService Service, double Bytes)> _memory = [];

    /// <param name="bytes">Resident, for one section or key.</param>
    public void AddMemory(PeerRow row, PeerService service, double bytes) => _memory.Add((row, service, bytes));

    public void Add(PeerRow row, PeerService service, PeerSample sample)
    {
        if (!_samples.TryGetValue((row, service), out var samples))
            _samples.Add((row, service), samples = []);
        samples.Add(sample);
    }

    public static string TextOf(PeerRow row, PeerSample? sample) => $"{Latency(sample)} µs, {Throughput(row, sample)}";

    /// <summary>A table in Markdown, as docs/PERFORMANCE.md has it.</summary>
    public void WriteText(TextWriter to)
    {
        List<string[]> lines =
            [["row", "p50 µs", "Redis", "ratio", "p99 µs", "Redis", "ratio", "throughput", "Redis", "ratio", "CPU µs", "Redis", "Valkey", "Redis otherwise"], .. rows.Select(Cells)];
        var widths = lines[0].Select((_, column) => lines.Max(line => line[column].Length)).ToList();
        lines.Insert(1, [.. widths.Select((width, column) => column == 0 ? new string('-', width) : $"{new string('-', width - 1)}:")]);
        foreach (var line in lines)
            to.WriteLine($"| {string.Join(" | ", line.Select((cell, column) => column == 0 ? cell.PadRight(widths[0]) : cell.PadLeft(widths[column])))} |");
        to.WriteLine();
        to.WriteLine("Medians of the rounds. Ratio: how many times as fast as Redis over one TCP connection a client; above 1 this service is faster.");
        to.WriteLine("CPU: of the three servers together, for one operation. Without --server, Valkey is measured too if it is on the PATH.");
        foreach (var row in _memory.GroupBy(one => one.Row))
            to.WriteLine($"{row.Key.Name}, resident bytes of one server for a section: {string.Join(", ", row.Select(one => $"{one.Service} {Text(one.Bytes, "0")}"))}");
    }

    public void WriteJson(Stream to)
    {
        using var json = new Utf8JsonWriter(to, new JsonWriterOptions { Indented = true });
        json.WriteStartObject();
        json.WriteStartArray("rows");
        foreach (var row in rows)
            Write(json, row);
        json.WriteEndArray();
        json.WriteStartObject("bytesPerSection");
        foreach (var (_, service, bytes) in _memory)
            json.WriteNumber(JsonNamingPolicy.CamelCase.ConvertName(service.ToString()), Math.Round(bytes));
        json.WriteEndObject();
        json.WriteEndObject();
        json.Flush();
        to.Write("\n"u8);
    }

    private void Write(Utf8JsonWriter json, PeerRow row)
    {
        json.WriteStartObject();
        json.WriteString("row", row.Name);
        json.WriteNumber("sizeBytes", row.Bytes);
        json.WriteNumber("outstanding", row.Clients);
        if (row.Operation is PeerOperation.Read or PeerOperation.UncachedRead)
            json.WriteBoolean("cacheHit", row.Operation == PeerOperation.Read);
        var (ours, redis) = (Median(row, PeerService.Checkpoint), Median(row, PeerService.Redis));
        if (ours is not null && redis is not null)
        {
            json.WriteNumber("p50Ratio", Math.Round(redis.P50Microseconds / ours.P50Microseconds, 3));
            json.WriteNumber("p99Ratio", Math.Round(redis.P99Microseconds / ours.P99Microseconds, 3));
            json.WriteNumber("operationsPerSecondRatio", Math.Round(ours.OperationsPerSecond / redis.OperationsPerSecond, 3));
        }

        foreach (var service in Enum.GetValues<PeerService>().Where(service => _samples.ContainsKey((row, service))))
        {
            json.WriteStartObject(JsonNamingPolicy.CamelCase.ConvertName(service.ToString()));
            Write(json, row, PeerSample.MedianOf(_samples[(row, service)]));
            json.WriteStartArray("rounds");
            foreach (var sample in _samples[(row, service)])
            {
                json.WriteStartObject();
                Write(json, row, sample);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, PeerRow row, PeerSample sample)
    {
        json.WriteNumber("p50Microseconds", Math.Round(sample.P50Microseconds, 1));
        json.WriteNumber("p99Microseconds", Math.Round(sample.P99Microseconds, 1));
        json.WriteNumber("cpuMicroseconds", Math.Round(sample.CpuMicroseconds, 1));
        json.WriteNumber("operationsPerSecond", Math.Round(sample.OperationsPerSecond, 1));
        json.WriteNumber("megabytesPerSecond", Math.Round(sample.OperationsPerSecond * row.Bytes / BytesPerMegabyte, 3));
    }

    private string[] Cells(PeerRow row)
    {
        var (ours, redis) = (Median(row, PeerService.Checkpoint), Median(row, PeerService.Redis));
        return
        [
            row.Label,
            Latency(ours), Latency(redis), Ratio(redis?.P50Microseconds, ours?.P50Microseconds),
            Micros(ours?.P99Microseconds), Micros(redis?.P99Microseconds), Ratio(redis?.P99Microseconds, ours?.P99Microseconds),
            Throughput(row, ours), Throughput(row, redis), Ratio(ours?.OperationsPerSecond, redis?.OperationsPerSecond),
            Micros(ours?.CpuMicroseconds), Micros(redis?.CpuMicroseconds),
            Median(row, PeerService.Valkey) is { } valkey ? TextOf(row, valkey) : "-",
            Otherwise(row),
        ];
    }

    private string Otherwise(PeerRow row) => row.Services[^1] switch
    {
        PeerService.RedisSocket => $"Unix socket: {TextOf(row, Median(row, PeerService.RedisSocket))}",
        PeerService.RedisPool => $"{PeerRow.PoolSize} connections: {TextOf(row, Median(row, PeerService.RedisPool))}",
        _ => "-",
    };

    private PeerSample? Median(PeerRow row, PeerService service) =>
        _samples.TryGetValue((row, service), out var samples) ? PeerSample.MedianOf(samples) : null;

    private static string Latency(PeerSample? sample) => Micros(sample?.P50Microseconds);

    private static string Micros(double? time) => time is { } value ? Text(value, "0.0") : "-";

    private static string Throughput(PeerRow row, PeerSample? sample) => sample switch
    {
        null => "-",
        _ when row.Bytes >= LargeBytes => $"{Text(sample.OperationsPerSecond * row.Bytes / BytesPerMegabyte, "0")} MB/s",
        _ => $"{Text(sample.OperationsPerSecond, "0")}/s",
    };

    private static string Ratio(double? of, double? to) => of / to is { } ratio ? Text(ratio, "0.00") : "-";

    private static string Text(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}
