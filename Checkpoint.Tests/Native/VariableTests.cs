using Checkpoint.Cli;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Native;

/// <summary>The C library and <c>doctor</c> each have the rules for the library's variables, and must agree.</summary>
public sealed class VariableTests
{
    private const string Milliseconds = "a number of milliseconds from 1 to 3600000";

    [Theory(DisplayName = "The C library and doctor name a value that the library cannot use, and the program still runs")]
    [InlineData("CHECKPOINT_TIMEOUT_MS", "30s", Milliseconds)]
    [InlineData("CHECKPOINT_TIMEOUT_MS", "0", Milliseconds)]
    [InlineData("CHECKPOINT_TIMEOUT_MS", "3600001", Milliseconds)]
    [InlineData("CHECKPOINT_TIMEOUT_MS", "30000 ", Milliseconds)]
    [InlineData("CHECKPOINT_PROFILE", "OpenSAF", "strict, opensaf or openais")]
    [InlineData("CHECKPOINT_DEBUG", "off", "0 or 1")]
    [InlineData("SA_ENABLE_EXTENDED_NAMES", "true", "0 or 1")]
    public async Task Unusable(string name, string value, string usable)
    {
        var program = await RunProgramAsync(name, value);
        var doctor = await RunDoctorAsync(name, value);

        Assert.Equal((0, $"libSaCkpt: {name}={value} is ignored: it must be {usable}\n"), (program.ExitCode, program.Error));
        Assert.Equal(ExitCode.Refused, doctor.ExitCode);
        Assert.Contains($"the C library ignores {name}={value}\n  next: set it to {usable}", doctor.Out, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "Neither the C library nor doctor objects to a usable or empty value")]
    [InlineData("CHECKPOINT_TIMEOUT_MS", "3600000")]
    [InlineData("CHECKPOINT_TIMEOUT_MS", " +30000")]
    [InlineData("CHECKPOINT_TIMEOUT_MS", "")]
    [InlineData("CHECKPOINT_PROFILE", "openais")]
    [InlineData("CHECKPOINT_DEBUG", "0")]
    [InlineData("SA_ENABLE_EXTENDED_NAMES", "1")]
    public async Task Usable(string name, string value)
    {
        var program = await RunProgramAsync(name, value);
        var doctor = await RunDoctorAsync(name, value);

        Assert.Equal((0, ""), (program.ExitCode, program.Error));
        Assert.DoesNotContain(name, doctor.Out, StringComparison.Ordinal);
    }

    private static Task<NativeRun> RunProgramAsync(string name, string value) =>
        NativeRun.OfAsync(NativeBuild.PathOf("daemon"), ["return"], socket: "", HostUnderTest.Patience, (name, value));

    /// <summary>The program "true" stands for a checkpointd that finds nothing.</summary>
    private static Task<CliRun> RunDoctorAsync(string name, string value) => CliRun.OfAsync(
        ["doctor", "node.conf", "--host-program", "/bin/true", "--socket", "/nowhere/h.sock"],
        "",
        CancellationToken.None,
        new Dictionary<string, string> { [name] = value });
}
