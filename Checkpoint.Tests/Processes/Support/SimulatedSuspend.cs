using System.Diagnostics;
using System.IO.MemoryMappedFiles;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Processes;

/// <summary>
/// Stops CLOCK_MONOTONIC for processes that have <see cref="Variables"/>. They keep running, so a test sees for as long as it likes what they would do in
/// the first moment after a suspend.
/// </summary>
internal sealed class SimulatedSuspend : IDisposable
{
    private const int StoppedAt = 0;
    private const int BehindAt = sizeof(long);

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-suspend-").FullName;
    private readonly MemoryMappedViewAccessor _state;

    private SimulatedSuspend()
    {
        using var file = MemoryMappedFile.CreateFromFile(StateFile, FileMode.CreateNew, null, 2 * sizeof(long));
        _state = file.CreateViewAccessor();
    }

    public (string Name, string Value)[] Variables => [("LD_PRELOAD", Library), ("CHECKPOINT_TEST_SUSPEND", StateFile)];

    private string Library => Path.Combine(_directory, "suspend.so");

    private string StateFile => Path.Combine(_directory, "state");

    public static async Task<SimulatedSuspend> CreateAsync()
    {
        var suspend = new SimulatedSuspend();
        var compiled = await NativeRun.OfAsync(
            "cc", ["-shared", "-fPIC", "-o", suspend.Library, Repository.PathOf("Checkpoint.Tests/Processes/Support/suspend.c")], socket: "", HostUnderTest.Patience);
        Assert.Equal((0, ""), (compiled.ExitCode, compiled.Error));
        return suspend;
    }

    public void Begin() => _state.Write(StoppedAt, Stopwatch.GetTimestamp() - _state.ReadInt64(BehindAt));

    /// <summary>The clock goes on from where it was stopped.</summary>
    public void End()
    {
        _state.Write(BehindAt, Stopwatch.GetTimestamp() - _state.ReadInt64(StoppedAt));
        _state.Write(StoppedAt, 0L);
    }

    public void Dispose()
    {
        _state.Dispose();
        Directory.Delete(_directory, recursive: true);
    }
}
