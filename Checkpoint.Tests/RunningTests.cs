namespace Checkpoint.Tests;

/// <summary>What <see cref="OrderedFramework"/> knows about the tests that the caller belongs to.</summary>
public static class RunningTests
{
    private static readonly AsyncLocal<TestPhase> CurrentPhase = new();
    private static readonly AsyncLocal<string> CurrentName = new();

    /// <summary>The name of their class, or of their collection.</summary>
    public static string Name => CurrentName.Value ?? "unknown";

    /// <summary>Where the logs of their hosts are kept, or null if test.sh did not start the run.</summary>
    public static string? LogDirectory =>
        Environment.GetEnvironmentVariable("CHECKPOINT_TEST_LOGS") is { Length: > 0 } logs ? Path.Combine(logs, Name) : null;

    public static void Enter(TestPhase phase, string name)
    {
        CurrentPhase.Value = phase;
        CurrentName.Value = name;
    }

    /// <summary>Fails a test that could lose a short lease to the load of other tests.</summary>
    public static void RequireAlone() => Assert.True(
        CurrentPhase.Value == TestPhase.Alone, "A test with a short lease or detection time needs [Trait(\"Runs\", \"Alone\")].");
}
