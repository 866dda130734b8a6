using Checkpoint.Host.Relay;

namespace Checkpoint.Tests.Relays;

public sealed class LastRunTests : IDisposable
{
    private const ulong Run = ulong.MaxValue - 7;

    private readonly string _directory = Directory.CreateTempSubdirectory("relay-").FullName;

    private string RunFile => Path.Combine(_directory, "relay-run");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "R3: a relay's last run counts after a restart, but not on a cloned machine or in a copy of its directory")]
    public void Origin()
    {
        new LastRun(_directory, "boot").Write(Run);
        var copy = Directory.CreateDirectory(Path.Combine(_directory, "copy")).FullName;
        foreach (var file in Directory.GetFiles(_directory))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));

        Assert.Equal(Run, new LastRun(_directory, "boot").Read());
        Assert.Null(new LastRun(_directory, "another boot").Read());
        Assert.Null(new LastRun(copy, "boot").Read());
    }

    [Fact(DisplayName = "Release 0.10 reads a relay's last run, and one without its origin does not count")]
    public void Earlier_release()
    {
        var last = LastRun.In(_directory);
        last.Write(Run - 1);
        Assert.Equal($"{Run - 1}", File.ReadAllText(RunFile));

        File.WriteAllText(RunFile, $"{Run}");
        Assert.Null(last.Read());
        File.Delete(Path.Combine(_directory, "relay-origin"));
        Assert.Null(last.Read());
    }
}
