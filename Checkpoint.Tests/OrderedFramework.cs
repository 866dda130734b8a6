using System.Reflection;
using Checkpoint.Tests.Api;
using Xunit.Abstractions;
using Xunit.Sdk;

[assembly: TestFramework("Checkpoint.Tests.OrderedFramework", "Checkpoint.Tests")]

namespace Checkpoint.Tests;

/// <summary>
/// Runs the tests phase by phase (<see cref="TestPhase"/>). In the first, as many classes run side by side as xunit.runner.json says:
/// the longest first, then the other specs, then the unit tests. xunit's own runner lets its classes race for a turn, whatever their
/// order, so a class that takes minutes can start last.
/// </summary>
public sealed class OrderedFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    private static readonly string[] Longest = ["TrialSpecs", "ConformanceSpecs", "ReadmeSpecs", "CliProcessTests", "ComparisonSpecs"];

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private static int RankOf(string collection) =>
        Longest.Any(name => collection.EndsWith(name, StringComparison.Ordinal)) ? 0
        : collection.EndsWith("Tests", StringComparison.Ordinal) ? 2
        : 1;

    private static TestPhase PhaseOf(ITestCase test) =>
        test.Traits.TryGetValue("Runs", out var values) ? Enum.Parse<TestPhase>(values[0]) : TestPhase.SideBySide;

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
            using var skipping = new SkippingBus(messageBus);
            var total = new RunSummary();
            var collections = OrderTestCollections()
                .OrderBy(collection => RankOf(collection.Item1.DisplayName))
                .ThenBy(collection => collection.Item1.DisplayName, StringComparer.Ordinal)
                .ToList();
            foreach (var phase in Enum.GetValues<TestPhase>())
            {
                var degree = phase == TestPhase.SideBySide ? ExecutionOptions.MaxParallelThreadsOrDefault() : 1;
                await Parallel.ForEachAsync(collections, new ParallelOptions { MaxDegreeOfParallelism = degree }, async (collection, _) =>
                {
                    var tests = collection.Item2.Where(test => PhaseOf(test) == phase).ToList();
                    if (tests.Count == 0)
                        return;

                    RunningTests.Enter(phase, collection.Item1.DisplayName.Split(' ', '.')[^1]);
                    var summary = await RunTestCollectionAsync(skipping, collection.Item1, tests, cancellationTokenSource);
                    lock (total)
                        total.Aggregate(summary);
                });
            }

            skipping.Conclude(total, DiagnosticMessageSink);
            await ExecutedMethods.SaveAsync();
            return total;
        }
    }
}
