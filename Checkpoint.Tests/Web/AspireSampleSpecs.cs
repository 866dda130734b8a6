using System.Diagnostics;
using System.Runtime.InteropServices;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.AspireHosting;

/// <summary>samples/Aspire under Aspire's real orchestrator. It runs alone, because its hosts bind their ports some time after the choice.</summary>
[Trait("Category", "Release")]
[Trait("Runs", "Alone")]
public sealed class AspireSampleSpecs : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("as-");

    public void Dispose() => _home.Delete(recursive: true);

    [Fact(DisplayName = "The Aspire sample reaches its cluster with both clients, without a container engine")]
    public async Task Sample()
    {
        var ports = LoopbackPorts.Free(3);
        using var appHost = Process.Start(StartInfo(ports[0], ports[1], ports[2]))!;
        var lines = new ProcessLines(appHost);
        appHost.BeginOutputReadLine();
        appHost.BeginErrorReadLine();
        try
        {
            await lines.FirstAsync(IsFromStartedApplication).WaitAsync(HostUnderTest.Patience);
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

            Assert.Equal("Visit 1: Alice, after nobody\n", await http.GetStringAsync($"http://localhost:{ports[0]}/?name=Alice"));
            Assert.Equal("Visit 2: Bob, after Alice\n", await http.GetStringAsync($"http://localhost:{ports[0]}/?name=Bob"));
        }
        catch (Exception error) when (error is TimeoutException or InvalidOperationException or HttpRequestException)
        {
            Assert.Fail($"{error.Message}\n{string.Join('\n', lines.Lines)}");
        }
        finally
        {
            appHost.Signal(PosixSignal.SIGTERM);
            await appHost.WaitForExitAsync().WaitAsync(HostUnderTest.Patience);
            await ProgramsEndedAsync();
        }

        Assert.Equal(0, appHost.ExitCode);
    }

    private static bool IsFromStartedApplication(string line) =>
        line.Contains("Resource visits/", StringComparison.Ordinal) && line.EndsWith(" Running", StringComparison.Ordinal);

    /// <summary>The orchestrator stops its programs after the app host has exited. The cluster's programs name our directory.</summary>
    private async Task ProgramsEndedAsync()
    {
        using var late = new CancellationTokenSource(HostUnderTest.Patience);
        while (Directory.EnumerateDirectories("/proc").Any(NamesOurDirectory))
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, late.Token);
    }

    private bool NamesOurDirectory(string process)
    {
        try
        {
            return File.ReadAllText($"{process}/cmdline").Contains(_home.FullName, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false; // The process has ended, or this folder is not a process.
        }
    }

    private ProcessStartInfo StartInfo(int webPort, int dashboardPort, int telemetryPort)
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var program = Repository.PathOf($"samples/Aspire/AppHost/bin/{output.Parent!.Name}/{output.Name}/AppHost.dll");
        return new ProcessStartInfo("dotnet", [program, $"--Port={webPort}", $"--Data={_home.FullName}/data"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            KillOnParentExit = true,
            WorkingDirectory = _home.FullName,
            Environment =
            {
                ["HOME"] = _home.FullName,
                ["PATH"] = FolderOfCommands(),
                ["ASPNETCORE_URLS"] = $"http://localhost:{dashboardPort}",
                ["ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL"] = $"http://localhost:{telemetryPort}",
                ["ASPIRE_ALLOW_UNSECURED_TRANSPORT"] = "true",
                ["ASPIRE_DASHBOARD_TELEMETRY_OPTOUT"] = "true",
                ["ASPIRE_VERSION_CHECK_DISABLED"] = "true",
                ["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false",
                ["Logging__LogLevel__Aspire.Hosting.ApplicationModel.ResourceNotificationService"] = "Debug",
            },
        };
    }

    /// <summary>The folder has only dotnet and this build's command line, so Aspire finds neither docker nor podman.</summary>
    private string FolderOfCommands()
    {
        var folder = _home.CreateSubdirectory("bin").FullName;
        var dotnet = Environment.GetEnvironmentVariable("PATH")!.Split(':').Select(entry => Path.Combine(entry, "dotnet")).First(File.Exists);
        File.CreateSymbolicLink(Path.Combine(folder, "dotnet"), dotnet);
        var command = Path.Combine(folder, "checkpoint");
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var commandLine = Repository.PathOf($"Checkpoint.Tests/bin/{output.Parent!.Name}/{output.Name}/checkpoint.dll");
        File.WriteAllText(command, $"""
            #!/bin/sh
            exec dotnet exec '{commandLine}' "$@" --host-program '{Path.ChangeExtension(HostUnderTest.Assembly(), null)}'
            """);
        File.SetUnixFileMode(command, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return folder;
    }
}
