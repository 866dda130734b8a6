using Checkpoint.Fuzz;

namespace Checkpoint.Tests.Inputs;

/// <summary>
/// The short form of <c>tools/Checkpoint.Fuzz</c>. It mutates the first inputs at random, without the guidance of coverage.
/// CHECKPOINT_FUZZ_FACTOR multiplies their number.
/// </summary>
public sealed class FuzzTests
{
    private static readonly byte[] Edges = [0, 0, 1, 2, 3, 0x10, 0x7F, 0x80, 0xFF];

    [Theory(DisplayName = "A decoder refuses a damaged input, and neither throws anything else nor takes much memory")]
    [InlineData("hyperloglog", 100)]
    [InlineData("streams", 500)]
    [InlineData("pages", 300)]
    [InlineData("export", 500)]
    [InlineData("mirror", 2000)]
    public async Task Seeded(string name, int count)
    {
        var target = Target.Of(name);
        var seeds = target.Seeds(goldenFiles: "").ToList();
        var random = new Random(1);
        var factor = int.Parse(Environment.GetEnvironmentVariable("CHECKPOINT_FUZZ_FACTOR") ?? "1");
        Dictionary<string, string> findings = [];

        var mutated = Enumerable.Range(0, factor * count).Select(index => Mutated(seeds[index % seeds.Count], random));
        foreach (var input in seeds.Concat(mutated))
        {
            var failure = (await Record.ExceptionAsync(() => target.RunAsync(input)))?.GetBaseException();
            if (failure is not null)
                findings.TryAdd(PlaceOf(failure), $"{failure.Message} {Convert.ToHexString(input.AsSpan(0, Math.Min(input.Length, 60)))}");
        }

        Assert.True(findings.Count == 0, string.Join('\n', findings));
    }

    private static string PlaceOf(Exception failure) =>
        string.Join(" < ", failure.StackTrace!.Split('\n').Where(line => line.Contains(":line ")).Take(3).Select(Path.GetFileName));

    private static byte[] Mutated(byte[] seed, Random random)
    {
        byte[] input = [.. seed, .. random.GetItems(Edges, random.Next(3) == 0 ? 8 : 0)];
        for (var count = 1 + random.Next(6); count > 0; count--)
            input[random.Next(Math.Min(input.Length, 400))] =
                random.Next(2) == 0 ? Edges[random.Next(Edges.Length)] : (byte)random.Next(256);
        return random.Next(10) == 0 ? input[..random.Next(input.Length)] : input;
    }
}
