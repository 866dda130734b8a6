using Akka.Event;
using Checkpoint.Host.Lifecycle;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Host.Lifecycle;

public sealed class ReadinessTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");
    private readonly FakeTimeProvider _clock = new();
    private bool _serves;

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact(DisplayName = "The file ready stays through takeovers, is withdrawn while the host does not serve, and comes back unless the host leaves")]
    public async Task Follows_the_service()
    {
        using var directory = await DataDirectory.TakeAsync(_directory.FullName, _clock);
        using var readiness = new Readiness(directory, () => _serves, NoLogger.Instance, _clock);
        readiness.Announce("ready node=n");

        Assert.Equal(["ready"], After(3, serves: false));
        Assert.Equal(["ready"], After(1, serves: true));
        Assert.Equal(["ready"], After(3, serves: false));
        Assert.Equal(["not-serving"], After(1, serves: false));
        Assert.Equal(["ready"], After(1, serves: true));
        Assert.Equal(["not-serving"], After(60, serves: false));
        readiness.Withdraw();
        Assert.Empty(After(1, serves: true));
    }

    [Fact(DisplayName = "The lock, the pid and the file ready come back after their directory was removed")]
    public async Task Removed()
    {
        using var directory = await DataDirectory.TakeAsync(_directory.FullName, _clock);
        using var readiness = new Readiness(directory, () => _serves, NoLogger.Instance, _clock);
        readiness.Announce("ready node=n");

        _directory.Delete(recursive: true);

        Assert.Equal(["ready"], After(1, serves: true));
        Assert.True(DataDirectory.IsTaken(directory.Path));
        Assert.Equal($"{Environment.ProcessId}\n", await File.ReadAllTextAsync(directory.PidFile));
    }

    [Fact(DisplayName = "A process whose lock was removed writes no file while another one has taken the directory")]
    public async Task Taken_over()
    {
        using var directory = await DataDirectory.TakeAsync(_directory.FullName, _clock);
        using var readiness = new Readiness(directory, () => _serves, NoLogger.Instance, _clock);
        readiness.Announce("ready node=n");
        _directory.Delete(recursive: true);

        using (await DataDirectory.TakeAsync(_directory.FullName, _clock))
            Assert.Empty(After(1, serves: true));

        Assert.Equal(["ready"], After(1, serves: true));
    }

    private List<string> After(int seconds, bool serves)
    {
        _serves = serves;
        _clock.Advance(TimeSpan.FromSeconds(seconds));
        return [.. _directory.GetFiles().Select(file => file.Name).Except(["lock", "checkpointd.pid"])];
    }
}
