using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Tests.Tidy;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Host.Lifecycle;

public sealed class ServiceManagerTests
{
    private static readonly string Unit = Repository.Read("packaging/checkpointd.service");

    private readonly FakeTimeProvider _clock = new();
    private readonly List<string> _warnings = [];

    [Fact(DisplayName = "A manager whose socket is no file hears of it, too; what it is told has one line a word")]
    public void Abstract_socket()
    {
        var name = $"ckpt-{Guid.NewGuid():N}";
        using var manager = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 30_000 };
        manager.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        using var told = Of(("NOTIFY_SOCKET", $"@{name}"))!;

        told.Stopping("one\ntwo");

        var buffer = new byte[256];
        Assert.Equal("STOPPING=1\nSTATUS=leaving: one two", Encoding.UTF8.GetString(buffer, 0, manager.Receive(buffer)));
    }

    [Fact(DisplayName = "A reload is told with its end, but makes no host ready that starts or leaves")]
    public void Reloading()
    {
        var name = $"ckpt-{Guid.NewGuid():N}";
        using var manager = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        using var told = Of(("NOTIFY_SOCKET", $"@{name}"))!;

        told.Reload(told.Ready);
        told.Reload(() => { });
        told.Reload(() => told.Stopping("meanwhile"));
        told.Reload(() => { });

        var (buffer, heard) = (new byte[256], new List<string>());
        while (manager.Available > 0)
            heard.Add(Encoding.UTF8.GetString(buffer, 0, manager.Receive(buffer)).Split('\n')[0]);
        Assert.Equal(["READY=1", "RELOADING=1", "READY=1", "RELOADING=1", "STOPPING=1"], heard);
    }

    [Fact(DisplayName = "A manager that cannot be reached costs one warning")]
    public void Nobody_there()
    {
        using var told = Of(("NOTIFY_SOCKET", "/no/such/socket"))!;

        told.Stopping("a");
        told.Stopping("b");

        Assert.StartsWith("the service manager at NOTIFY_SOCKET=/no/such/socket cannot be notified: ", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Without a manager nobody is told")]
    public void No_manager() => Assert.Null(Of());

    [Fact(DisplayName = "The unit fits the host: its exit codes and its times")]
    public void Unit_fits()
    {
        var options = HostOptions.Read(new OptionsReader(CheckpointReference.Defaults(), []));

        Assert.Equal($"{ExitCode.BadConfiguration} {ExitCode.Unsaved}", ValueOf("RestartPreventExitStatus"));
        Assert.True(TimeSpan.FromSeconds(int.Parse(ValueOf("TimeoutStopSec"))) > options.ShutdownTimeout);
    }

    [Theory(DisplayName = "The unit pauses after a start that has failed, but not after an eviction")]
    [InlineData(ExitCode.StartFailed, "5\n")]
    [InlineData(ExitCode.LeftOut, "")]
    public async Task Pause_after_failed_start(int exitCode, string pause)
    {
        var command = ValueOf("ExecStopPost").Replace("$$", "$", StringComparison.Ordinal).Replace("sleep", "echo", StringComparison.Ordinal);

        var run = await Native.NativeRun.OfAsync("/bin/sh", ["-c", command], "", Processes.HostUnderTest.Patience, ("EXIT_STATUS", $"{exitCode}"));

        Assert.Equal((0, pause), (run.ExitCode, run.Out));
    }

    [Fact(DisplayName = "The socket's directory survives a stop, since containers have it mounted")]
    public void Runtime_directory_stays() => Assert.Contains("RuntimeDirectoryPreserve=yes", Unit.Split('\n'));

    [NeedsFact("systemd-analyze", DisplayName = "systemd finds nothing wrong with the unit")]
    [Trait("Category", "Long")]
    public async Task Unit_is_valid()
    {
        var directory = Directory.CreateTempSubdirectory("ckpt-");
        var file = Path.Combine(directory.FullName, "checkpointd.service");
        await File.WriteAllTextAsync(file, Unit.Replace("ExecStart=/usr/lib/checkpoint/checkpointd", "ExecStart=/bin/true", StringComparison.Ordinal)); // The host is not installed.
        var said = (await Process.RunAndCaptureTextAsync("systemd-analyze", ["verify", file])).StandardError;
        directory.Delete(recursive: true);

        Assert.DoesNotContain("checkpointd.service", said, StringComparison.Ordinal); // Of other units of the machine it may say what it likes.
    }

    private static string ValueOf(string key) => Unit.Split('\n').Single(line => line.StartsWith($"{key}=", StringComparison.Ordinal))[(key.Length + 1)..];

    private ServiceManager? Of(params (string Name, string Value)[] environment) => ServiceManager.Of(
        name => environment.FirstOrDefault(variable => variable.Name == name).Value, new HostState(_clock), _clock, _warnings.Add);
}
