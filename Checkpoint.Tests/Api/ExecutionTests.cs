using System.Reflection;
using System.Runtime.CompilerServices;

namespace Checkpoint.Tests.Api;

/// <summary>Runs after all other tests, and fails for each public member that none of them has executed in this process.</summary>
[Trait("Runs", "Last")]
public sealed class ExecutionTests
{
    /// <summary>Set by <c>test.sh</c> unless it has a <c>--filter</c>. Without it, the test is skipped.</summary>
    private const string JudgeVariable = "CHECKPOINT_TEST_API_COVERAGE";

    private static ExecutedMethods? _sinceStart;

    [RecordedFact(DisplayName = "Every public member of every package is executed by a test")]
    public async Task Every_public_member_is_executed()
    {
        using var executed = _sinceStart!;
        Called<string>();
        await executed.FlushAsync().WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal((true, false), (executed.Contains(Own(nameof(Called))), executed.Contains(Own(nameof(NeverCalled)))));
        var members = PublicMembers.All().ToList();
        Assert.Contains(members, member => member.DeclaringType == typeof(CheckpointTokens));
        var missed = members.Where(member => !executed.Contains(member)).Select(member => $"{member.DeclaringType}: {member}").Order(StringComparer.Ordinal).ToList();
        Assert.True(missed.Count == 0, $"{missed.Count} of {members.Count} public members are never executed. Call each in a test that is not Long:\n{string.Join('\n', missed)}");
    }

    [ModuleInitializer]
    internal static void StartRecording()
    {
        if (Environment.GetEnvironmentVariable(JudgeVariable) is { Length: > 0 })
            _sinceStart = new ExecutedMethods();
        Environment.SetEnvironmentVariable(JudgeVariable, null); // Not for the processes that tests start.
    }

    private static MethodInfo Own(string name) => typeof(ExecutionTests).GetMethod(name, BindingFlags.NonPublic | BindingFlags.Static)!;

    private static Type Called<T>() => typeof(T);

    private static Type NeverCalled() => typeof(void);

    private sealed class RecordedFactAttribute : FactAttribute
    {
        public RecordedFactAttribute() => Skip = _sinceStart is null ? $"needs a run of all tests, with {JudgeVariable} set" : null;
    }
}
