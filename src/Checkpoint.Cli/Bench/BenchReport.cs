using System.Globalization;
using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Bench;

/// <summary>The outcome of a run, as a table or as JSON.</summary>
/// <param name="Contacts">Where the client was told to look for the cluster.</param>
public sealed record BenchReport(
    bool IsQuick, string Node, IReadOnlyList<string> Contacts, TimeSpan Elapsed, IReadOnlyList<Measurement> Measurements, Flatness Flatness)
{
    public void WriteText(TextWriter to, Style style)
    {
        to.WriteLine($"{(IsQuick ? "quick run" : "full run")} through {Node} of {string.Join(", ", Contacts)}, {Elapsed.TotalSeconds:0} s");
        to.WriteLine();
        var table = new TextTable("OPERATION", "KIND", ">SIZE", ">OUTSTANDING", ">OPS/S", ">MB/S", ">P50 ms", ">P99 ms", ">MAX ms", ">OPS", ">RETRIES");
        foreach (var one in Measurements)
        {
            table.Add(
                one.Operation,
                one.Kind,
                one.SizeBytes == 0 ? "-" : SizeText.Of(one.SizeBytes),
                Text(one.Outstanding, "0"),
                Text(one.OperationsPerSecond, "0"),
                one.SizeBytes == 0 ? "-" : Text(one.MegabytesPerSecond, "0.0"),
                Milliseconds(one.Latencies.Percentile(50)),
                Milliseconds(one.Latencies.Percentile(99)),
                Milliseconds(one.Latencies.Max),
                Text(one.Operations, "0"),
                Text(one.Retries, "0"));
        }

        table.Write(to, style);
        to.WriteLine();
        to.WriteLine(
            $"flatness {Text(Flatness.Ratio, "0.00")}: median write {Text(Flatness.ManyMedian.TotalMilliseconds, "0.000")} ms in {BenchPlan.ManySections} sections, "
            + $"{Text(Flatness.FewMedian.TotalMilliseconds, "0.000")} ms in {BenchPlan.FewSections} "
            + $"(rounds {string.Join(", ", Flatness.Rounds.Select(round => Text(round, "0.00")))})");
    }

    internal BenchJson ToJson() => new(
        IsQuick,
        Node,
        Contacts,
        Math.Round(Elapsed.TotalSeconds, 3),
        Math.Round(Flatness.Ratio, 3),
        Flatness.Rounds.Select(round => Math.Round(round, 3)),
        Measurements.Select(JsonOf));

    private static MeasurementJson JsonOf(Measurement one) => new(
        one.Operation,
        one.Kind,
        one.SizeBytes,
        one.Outstanding,
        one.Operations,
        one.Retries,
        Math.Round(one.Elapsed.TotalSeconds, 3),
        Math.Round(one.OperationsPerSecond, 1),
        Math.Round(one.MegabytesPerSecond, 3),
        Microseconds(one.Latencies.Percentile(50)),
        Microseconds(one.Latencies.Percentile(99)),
        Microseconds(one.Latencies.Max));

    private static double Microseconds(long nanoseconds) => Math.Round(nanoseconds / 1000.0, 1);

    private static string Milliseconds(long nanoseconds) => Text(nanoseconds / 1_000_000.0, "0.000");

    private static string Text(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}

internal sealed record BenchJson(
    bool Quick, string Node, IEnumerable<string> Contacts, double Seconds, double Flatness, IEnumerable<double> FlatnessRounds,
    IEnumerable<MeasurementJson> Results);

internal sealed record MeasurementJson(
    string Operation, string Kind, int SizeBytes, int Outstanding, long Operations, long Retries, double Seconds,
    double OperationsPerSecond, double MegabytesPerSecond, double P50Microseconds, double P99Microseconds, double MaxMicroseconds);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(BenchJson))]
internal sealed partial class BenchShapes : JsonSerializerContext;
