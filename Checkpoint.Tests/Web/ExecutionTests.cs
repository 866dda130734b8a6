using System.Reflection;

namespace Checkpoint.Tests.Api;

/// <summary>
/// Fails for each public member that no test of the short or the long suite has executed in its own process. It is in this project
/// because it loads every package, and one of them needs Aspire.
/// </summary>
[Trait("Runs", "Last")]
public sealed class ExecutionTests
{
    [RecordedFact(DisplayName = "Every public member of every package is executed by a test")]
    public async Task Every_public_member_is_executed()
    {
        Called<string>();
        await ExecutedMethods.SaveAsync();
        var wasExecuted = ExecutedMethods.Load();

        Assert.Equal((true, false), (wasExecuted(Own(nameof(Called))), wasExecuted(Own(nameof(NeverCalled)))));
        var members = PublicMembers.All().ToList();
        Assert.Contains(members, member => member.DeclaringType == typeof(CheckpointTokens));
        var missed = members.Where(member => !wasExecuted(member)).Select(member => $"{member.DeclaringType}: {member}").Order(StringComparer.Ordinal).ToList();
        Assert.True(missed.Count == 0, $"{missed.Count} of {members.Count} public members are never executed. Call each in a test that CI runs:\n{string.Join('\n', missed)}");
    }

    private static MethodInfo Own(string name) => typeof(ExecutionTests).GetMethod(name, BindingFlags.NonPublic | BindingFlags.Static)!;

    private static Type Called<T>() => typeof(T);

    private static Type NeverCalled() => typeof(void);

    private sealed class RecordedFactAttribute : FactAttribute
    {
        public RecordedFactAttribute() => Skip = ExecutedMethods.IsRecording ? null : "needs ./test.sh --long, without a filter";
    }
}
