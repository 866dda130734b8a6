using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Native;

/// <summary>A hot standby of 40 sections at a stand-in for a host (Checkpoint.Native/tests/standby.c). Results are AIS codes.</summary>
public sealed class StandbyTests
{
    private const int Hour = 3_600_000;

    [Fact(DisplayName = "S20: a takeover waits for a gap that the host has held back for lack of credit")]
    public Task Late_gap() => ExpectAsync("late-gap", Hour, "takeover 1\n40 told\n");

    [Fact(DisplayName = "S20: a takeover waits beyond the time limit while the comparison advances")]
    [Trait("Category", "Long")]
    public Task Slow_comparison() => ExpectAsync("slow", 3500, "takeover 1\n40 told\n");

    [Theory(DisplayName = "S20: a takeover without progress ends in TIMEOUT, and a repeat continues it")]
    [InlineData("silent-page", "takeover 5\nrepeat 1\n40 told\n1 new listing\n")]
    [InlineData("silent-wait", "takeover 5\nrepeat 1\n40 told\n")]
    [InlineData("host-ends", "takeover 5\n")]
    public Task No_progress(string name, string expected) => ExpectAsync(name, 500, expected);

    [Theory(DisplayName = "S20: a callback follows a read or an iteration that has failed with NO_MEMORY")]
    [InlineData("host-memory")]
    [InlineData("own-memory")]
    [InlineData("iteration-memory")]
    public Task No_memory(string name) => ExpectAsync(name, Hour, "failure 8\nsection 0 is told\n");

    private static async Task ExpectAsync(string name, int limit, string expected)
    {
        var run = await NativeRun.OfAsync(
            NativeBuild.PathOf("standby"), [name], socket: "", HostUnderTest.Patience, ("CHECKPOINT_TIMEOUT_MS", $"{limit}"));

        Assert.Equal(new NativeRun(0, expected, ""), run);
    }
}
