using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

[assembly: TestFramework("Checkpoint.Tests.OrderedFramework", "Checkpoint.Tests")]

namespace Checkpoint.Tests;

/// <summary>
/// Runs as many classes side by side as xunit.runner.json says: the longest first, then the other specs, then the unit tests.
/// <see cref="RunsAlone"/> and <see cref="RunsLast"/> follow. xunit's own runner lets its classes race for a turn, whatever their
/// order, so a class that takes minutes can start last.
/// </summary>
public sealed class OrderedFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    private static readonly string[] Longest = ["TrialSpecs", "ConformanceSpecs", "ReadmeSpecs", "CliProcessTests"];

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private static int RankOf(string collection) =>
        Longest.Any(name => collection.EndsWith(name, StringComparison.Ordinal)) ? 0
        : collection.EndsWith("Tests", StringComparison.Ordinal) ? 2
        : 1;

    private sealed class Executor(AssemblyName assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assembly, sources, diagnostics)
    {
        protected override async void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            using var runner = new Runner(TestAssembly, testCases, DiagnosticMessageSink, executionMessageSink, executionOptions);
            await runner.RunAsync();
        }
    }

    private sealed class Runner(
        ITestAssembly assembly,
        IEnumerable<IXunitTestCase> cases,
        IMessageSink diagnostics,
        IMessageSink results,
        ITestFrameworkExecutionOptions options) : XunitTestAssemblyRunner(assembly, cases, diagnostics, results, options)
    {
        protected override async Task<RunSummary> RunTestCollectionsAsync(
            IMessageBus messageBus, CancellationTokenSource cancellationTokenSource)
        {
            var total = new RunSummary();
            var phases = OrderTestCollections()
                .OrderBy(collection => RankOf(collection.Item1.DisplayName))
                .ThenBy(collection => collection.Item1.DisplayName, StringComparer.Ordinal)
                .GroupBy(collection => collection.Item1.DisplayName switch { RunsLast.Name => 2, RunsAlone.Name => 1, _ => 0 })
                .OrderBy(phase => phase.Key);
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = ExecutionOptions.MaxParallelThreadsOrDefault() };
            foreach (var phase in phases)
            {
                await Parallel.ForEachAsync(phase, parallel, async (collection, _) =>
                {
                    var summary = await RunTestCollectionAsync(messageBus, collection.Item1, collection.Item2, cancellationTokenSource);
                    lock (total)
                        total.Aggregate(summary);
                });
            }

            return total;
        }
    }
}

/// <summary>For tests that measure the whole test process, or that need a core to themselves.</summary>
[CollectionDefinition(Name)]
public sealed class RunsAlone
{
    public const string Name = "Alone";
}

[CollectionDefinition(Name)]
public sealed class RunsLast
{
    public const string Name = "Last";
}
