using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Checkpoint.Tests.TestOrder", "Checkpoint.Tests")]

namespace Checkpoint.Tests;

/// <summary>
/// Classes run side by side, as many as xunit.runner.json says. The longest start first, then the other specs, and
/// the unit tests fill the time in which the last of them ends. Collections without parallelization follow, one by one.
/// </summary>
public sealed class TestOrder : ITestCollectionOrderer
{
    private static readonly string[] Longest = ["TrialSpecs", "ConformanceSpecs", "ReadmeSpecs", "CliProcessTests"];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(collection => RankOf(collection.DisplayName))
            .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);

    private static int RankOf(string collection) => collection switch
    {
        RunsLast.Name => 3,
        _ when Longest.Any(name => collection.EndsWith(name, StringComparison.Ordinal)) => 0,
        _ when collection.EndsWith("Tests", StringComparison.Ordinal) => 2,
        _ => 1,
    };
}

/// <summary>For tests that measure the whole test process, or whose subject is a time limit that a busy machine would miss.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class RunsAlone
{
    public const string Name = "Alone";
}

[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class RunsLast
{
    public const string Name = "Last";
}
