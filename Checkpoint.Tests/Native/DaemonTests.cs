using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Native;

/// <summary>A C program that unlinks and finalizes in its exit handler (Checkpoint.Native/tests/daemon.c). Results are AIS codes.</summary>
public sealed class DaemonTests
{
    private const string CleanEnd = "unlink 1\nfinalize 1\n";

    [Theory(DisplayName = "A program ends although its SIGTERM handler finalizes in the middle of a call")]
    [InlineData("signal-in-send", "unlink 2\nfinalize 1\n")]
    [InlineData("signal-in-wait", "unlink 2\nfinalize 1\n")]
    [InlineData("signal-with-dispatcher", "dispatch 1\nfinalize 1\n")]
    [InlineData("signal-in-lookup", "dispatch 1\nfinalize 1\n")]
    [InlineData("signal-returns", "unlink 1\nhandler 1\nunlink 9\nfinalize 9\n")]
    public Task Signal_in_a_call(string name, string expected) => ExpectAsync(name, expected);

    [Fact(DisplayName = "All calls work in a SIGTERM handler that interrupts an idle dispatch")]
    public Task Signal_in_a_dispatch() => ExpectAsync("signal-in-dispatch", CleanEnd);

    [Fact(DisplayName = "After pthread_exit in main the process ends, and its exit handlers can use the library")]
    public Task Main_ends() => ExpectAsync("main-ends", CleanEnd);

    [Fact(DisplayName = "After pthread_exit in main the process lives as long as a thread that has not called the library yet")]
    [Trait("Category", "Long")]
    public Task Worker_outlives_main() => ExpectAsync("worker-outlives-main", $"unlink 1\n{CleanEnd}");

    [Fact(DisplayName = "A program with a relative CHECKPOINT_SOCKET finds its host again after chdir")]
    public Task Changes_its_directory() => ExpectAsync("chdir", "unlink 1\n");

    private static async Task ExpectAsync(string name, string expected)
    {
        var run = await NativeRun.OfAsync(NativeBuild.PathOf("daemon"), [name], socket: "", HostUnderTest.Patience);

        Assert.Equal(new NativeRun(0, expected, ""), run);
    }
}
