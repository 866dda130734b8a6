using System.Text.Json;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Native;

/// <summary><c>checkpoint conformance</c> as a vendor runs it: from a copy of the command line, with no checkout.</summary>
[Trait("Category", "Release")]
public sealed class InstalledKitSpecs : IDisposable
{
    private const UnixFileMode Readable = (UnixFileMode)0b111_101_101;
    private const UnixFileMode Writable = (UnixFileMode)0b111_111_111;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact(DisplayName = "Without a checkout, the kit lists its cases and tests a vendor's library without root, and tests ours")]
    public async Task Vendor_and_own_library()
    {
        _directory.UnixFileMode = Readable;
        var home = _directory.CreateSubdirectory("a home");
        home.UnixFileMode = Writable;
        var program = CliProcess.CopyTo(_directory.CreateSubdirectory("installed").FullName);
        var vendor = Path.Combine(_directory.FullName, "libSaCkpt.so.1");
        var stub = Repository.PathOf("Checkpoint.Native/kit/selftest/not_supported.c");
        Assert.Equal("", (await NativeRun.OfAsync("gcc", ["-shared", "-fPIC", "-DAGREE", stub, "-o", vendor], "", Patience)).Error);
        string[] user = OtherUser.IsRoot
            ? ["setpriv", $"--reuid={OtherUser.Id}", $"--regid={OtherUser.Id}", "--clear-groups", "--pdeathsig=keep"]
            : [];

        var list = await RunAsync(0, user, "--list");
        Assert.Contains($"compiling the conformance kit in {home.FullName}/.cache/checkpoint/", list.Error, StringComparison.Ordinal);
        Assert.All(["| INI-01 |", "| AIN-01 |", "| CIN-01 |"], id => Assert.Contains(id, list.Out, StringComparison.Ordinal));

        // This library answers OK to everything. INI-16 is only for one that reads CHECKPOINT_SOCKET.
        var judged = await RunAsync(1, user, "--lib", vendor, "--filter", "INI-03", "--filter", "INI-08", "--filter", "INI-16", "--json");
        Assert.Equal(["INI-03 differs", "INI-08 fail", "INI-16 not-applicable"], Outcomes(judged));
        Assert.DoesNotContain("compiling", judged.Error, StringComparison.Ordinal);

        await using var host = await TestTimes.StartHostAsync();
        var own = await RunAsync(
            0, [], "--filter", "INI-03", "--filter", "INI-16", "--filter", "WRI-01", "--json", "--socket", host.SocketPath);
        Assert.Equal(["INI-03 pass", "INI-16 pass", "WRI-01 pass"], Outcomes(own));

        async Task<NativeRun> RunAsync(int exitCode, string[] asUser, params string[] arguments)
        {
            string[] environment =
                ["--chdir=/", "--ignore-environment", $"PATH={Environment.GetEnvironmentVariable("PATH")}", $"HOME={home.FullName}"];
            var run = await NativeRun.OfAsync("env", [.. environment, .. asUser, .. program, "conformance", .. arguments], "", Patience);
            Assert.True(run.ExitCode == exitCode, $"exit code {run.ExitCode}\n{run.Out}\n{run.Error}");
            return run;
        }
    }

    private static IEnumerable<string> Outcomes(NativeRun run) =>
        JsonSerializer.Deserialize<JsonElement>(run.Out).GetProperty("cases").EnumerateArray()
            .Select(result => $"{result.GetProperty("id")} {result.GetProperty("outcome")}").Order(StringComparer.Ordinal);
}
