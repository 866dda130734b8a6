using System.Text.RegularExpressions;
using Checkpoint.Tests.Tidy;
using CsCheck;

namespace Checkpoint.Tests;

public sealed partial class SeededGeneratorsTests
{
    [Fact(DisplayName = "A seeded generator gives the same different cases each time")]
    public void Repeats()
    {
        List<long> first = [];
        List<long> second = [];

        Gen.Long.Seeded().Sample(first.Add);
        Gen.Long.Seeded().Sample(second.Add);

        Assert.Equal(first, second);
        Assert.True(first.Distinct().Count() > first.Count / 2);
    }

    [Fact(DisplayName = "Every property test is seeded")]
    public void All_are_seeded()
    {
        var tests = Repository.Files
            .Where(file => file.EndsWith(".cs", StringComparison.Ordinal))
            .Where(file => Repository.Read(file).Contains("using CsCheck;", StringComparison.Ordinal))
            .ToList();

        Assert.NotEmpty(tests);
        Assert.DoesNotContain(tests, file => UnseededSample().IsMatch(Repository.Read(file)));
    }

    [GeneratedRegex(@"(?<!Seeded\(\))\.Sample\w*\(")]
    private static partial Regex UnseededSample();
}
