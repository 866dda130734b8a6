using Checkpoint.Cli.Hosts;

namespace Checkpoint.Tests.Cli;

public sealed class HostStartTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("machine-");

    public void Dispose() => _root.Delete(recursive: true);

    [Theory(DisplayName = "What is advised when no host answers is what can be done on this machine")]
    [InlineData("run", "", "", "start it: this machine has no systemd, and docs/INSTALL.md (\"Without systemd\") has the command; or name ")]
    [InlineData("run/systemd/system", "bash", "", "start it: 'systemctl start checkpointd'; or name ")]
    [InlineData("run/systemd/system", "pacemakerd", "", "start it: Pacemaker does it ")]
    [InlineData("run/systemd/system", "bash", "/srv/checkout", "start it: './run.sh --keep' starts three in this checkout; or name ")]
    [InlineData("run/systemd/system", "checkpointd", "", "checkpointd runs as process 12: its log says what it waits for, ")]
    [InlineData("home", "bash", "", "start it: 'checkpoint serve'; or name ")]
    [InlineData("home", "checkpointd", "", "start it: 'checkpoint serve'; or name ")]
    public void Advice(string directory, string process, string checkout, string advice)
    {
        _root.CreateSubdirectory(directory);
        _root.CreateSubdirectory(directory == "home" ? directory : "run/checkpoint");
        _root.CreateSubdirectory("proc/sys");
        _root.CreateSubdirectory("proc/7"); // It has ended since it was seen.
        File.WriteAllText(Path.Combine(_root.CreateSubdirectory("proc/12").FullName, "comm"), $"{process}\n");

        Assert.StartsWith(advice, new HostStart(name => name == "CHECKPOINT_HOME" ? checkout : null, _root.FullName).Advice(), StringComparison.Ordinal);
    }
}
