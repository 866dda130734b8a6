using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The scripts that make and start the image, with stand-ins for the programs that they call.</summary>
public sealed class ImageScriptTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "The entry point adds the default configuration, unless the arguments name one or must stand alone")]
    [InlineData("--set a=b", true)]
    [InlineData("--set=a=--config", true)]
    [InlineData("--check", true)]
    [InlineData("--set a=b --config own.conf", false)]
    [InlineData("--config=own.conf", false)]
    [InlineData("--config:own.conf", false)]
    [InlineData("@arguments", false)]
    [InlineData("--dump-store store", false)]
    [InlineData("--version", false)]
    public async Task DefaultConfiguration(string arguments, bool isAdded)
    {
        var script = Repository.Read("packaging/container/start.sh").Replace("/usr/lib/checkpoint/checkpointd", "echo host", StringComparison.Ordinal);

        var run = await BashAsync(["-c", script, "start.sh", .. arguments.Split(' ')]);

        var added = isAdded ? "--config=/etc/checkpoint/node.conf " : "";
        Assert.Equal(new NativeRun(0, $"host {added}{arguments}\n", ""), run);
    }

    [Fact(DisplayName = "The entry point passes the readers of the HTTP endpoint on as a list")]
    public async Task HttpReaders()
    {
        var script = Repository.Read("packaging/container/start.sh")
            .Replace("/usr/lib/checkpoint/checkpointd", "echo", StringComparison.Ordinal);

        var run = await BashAsync(["-c", $"CHECKPOINT_HTTP_READERS='10.0.0.0/8, ::/0'\n{script}", "start.sh", "--config=a"]);

        Assert.Equal(new NativeRun(0, "--set=checkpoint.http.readers=[\"10.0.0.0/8\",\"::/0\"] --config=a\n", ""), run);
    }

    [Fact(DisplayName = "The root gets CA certificates, and is upgraded from the security archive")]
    public async Task SecurityUpdates()
    {
        var run = await MakeRootAsync("""case "$*" in *dist-upgrade*) cat "$1/etc/apt/sources.list" ;; esac""");

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Assert.Matches(@"--include=\S*ca-certificates", run.Out);
        Assert.Contains("deb http://mirror.example/debian-security bookworm-security main\n", run.Out, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(_directory, "root.tar")));
    }

    [Fact(DisplayName = "No root is made while an archive cannot be reached")]
    public async Task UnreachableArchive()
    {
        var run = await MakeRootAsync("""case "$*" in *--error-on=any*) exit 100 ;; esac""");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("SECURITY_MIRROR", run.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_directory, "root*"));
    }

    private Task<NativeRun> MakeRootAsync(string chroot)
    {
        WriteProgram("debootstrap", """echo "$@"; mkdir -p "$4"/etc/apt; echo "deb $5 $3 main" >"$4"/etc/apt/sources.list""");
        WriteProgram("chroot", chroot);
        return BashAsync([Repository.PathOf("packaging/container/root.sh"), _directory]);
    }

    private void WriteProgram(string name, string script)
    {
        var file = Path.Combine(_directory, name);
        File.WriteAllText(file, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private Task<NativeRun> BashAsync(string[] arguments) => NativeRun.OfAsync(
        "env",
        ["--ignore-environment", $"PATH={_directory}:/usr/bin:/bin", "MIRROR=http://mirror.example/debian/", "bash", "--norc", .. arguments],
        socket: "",
        TimeSpan.FromMinutes(2));
}
