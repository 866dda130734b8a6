using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The package's postinst, with stand-ins for the programs that change the machine.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Packaging")]
public sealed class PostInstallTests : IDisposable
{
    private const string Waiting = "not ready: the restore waits for the store of b";

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "An installation ends even if the host waits for other machines, and says what it waits for")]
    [InlineData("true", "")]
    [InlineData("exec sleep 600", $"checkpointd: the host is {Waiting}")]
    [Trait("Smoke", "yes")]
    public async Task Bounded(string start, string firstLine)
    {
        Script("adduser", "true");
        Script("deb-systemd-helper", "true");
        Script("deb-systemd-invoke", start);
        Script("systemctl", $"case $* in *is-enabled*) exit 1 ;; show*) echo '{Waiting}' ;; esac");
        Script("timeout", "shift; exec /usr/bin/timeout 3 \"$@\"");
        var text = Repository.Read("packaging/debian/checkpointd/postinst")
            .Replace("/run/systemd/system", "/", StringComparison.Ordinal)
            .Replace("/etc/checkpoint", _directory, StringComparison.Ordinal)
            .Replace("/usr/share/checkpointd/node.conf", $"'{Repository.PathOf("packaging/node.conf")}'", StringComparison.Ordinal);

        var run = await NativeRun.OfAsync(
            "/bin/sh", ["-c", text, "postinst", "configure"], socket: "", TimeSpan.FromMinutes(1), ("PATH", $"{_directory}:/usr/bin"));

        Assert.Equal((0, firstLine, ""), (run.ExitCode, run.Out.Split('\n')[0], run.Error));
    }

    private void Script(string name, string body)
    {
        var path = Path.Combine(_directory, name);
        File.WriteAllText(path, $"#!/bin/sh\n{body}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }
}
