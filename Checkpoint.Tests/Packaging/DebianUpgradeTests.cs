using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>What the real dpkg does with the operator's files, when nobody answers its questions.</summary>
[Trait("Category", "Long")]
[Trait("Area", "Packaging")]
public sealed class DebianUpgradeTests(DpkgRoot root) : IClassFixture<DpkgRoot>, IAsyncLifetime
{
    private const string Edited = "# The operator's own.\n";

    /// <summary>dpkg of a machine that is older than 0.9 may still record the files as conffiles.</summary>
    private static readonly string[] Origins = ["conffiles", "present"];

    private readonly string[] _files = [root.PathOf("etc/checkpoint/node.conf"), root.PathOf("etc/logrotate.d/checkpoint-tools")];

    public Task InitializeAsync() => root.ResetAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [DpkgFact(DisplayName = "The first installation copies the templates, and an upgrade leaves the copies alone")]
    public async Task Unedited()
    {
        string[] templates = [Repository.Read("packaging/node.conf"), Repository.Read("packaging/pacemaker/logrotate")];

        await root.InstallAsync("present");
        Assert.Equal(templates, _files.Select(File.ReadAllText));
        Assert.All(_files, file => Assert.True(File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead)));

        await root.InstallAsync("next");
        Assert.Equal(templates, _files.Select(File.ReadAllText));
    }

    [DpkgFact(DisplayName = "The first installation keeps files that are there before it")]
    public async Task Prepared()
    {
        Edit();

        await root.InstallAsync("present");

        AssertStartedWithEdits();
    }

    [DpkgFact(DisplayName = "Edited files outlast an upgrade with new templates, going back, and upgrading again")]
    public Task Back_and_forth() => FromEachOriginAsync(async () =>
    {
        Edit();
        foreach (var packages in (string[])["present", "next", "present", "next"])
        {
            await root.InstallAsync(packages);
            AssertStartedWithEdits();
        }
    });

    [DpkgFact(DisplayName = "Deleted files stay deleted, and the upgrade names the host's template")]
    public Task Deleted() => FromEachOriginAsync(async () =>
    {
        Array.ForEach(_files, File.Delete);

        var run = await root.TryInstallAsync("next");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.DoesNotContain(_files, File.Exists);
        Assert.Contains("copy /usr/share/checkpointd/node.conf", run.Out, StringComparison.Ordinal);
    });

    [DpkgFact(DisplayName = "A failed upgrade starts the old host again, and the next one succeeds")]
    public Task Failed() => FromEachOriginAsync(async () =>
    {
        Edit();

        Assert.Equal(1, (await root.TryInstallAsync("broken")).ExitCode);
        AssertStartedWithEdits();

        await root.InstallAsync("next");
        AssertStartedWithEdits();
    });

    [DpkgFact(DisplayName = "Remove keeps the files for the next installation, and purge deletes them")]
    public Task Removed() => FromEachOriginAsync(async () =>
    {
        Edit();

        await root.RemoveAsync();
        await root.InstallAsync("next");
        AssertStartedWithEdits();

        await root.PurgeAsync();
        Assert.Empty(Directory.GetDirectories(root.PathOf("etc")));
    });

    private async Task FromEachOriginAsync(Func<Task> test)
    {
        foreach (var origin in Origins)
        {
            await root.InstallAsync(origin);
            await test();
            await root.PurgeAsync();
        }
    }

    private void Edit()
    {
        foreach (var file in _files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, Edited);
        }
    }

    private void AssertStartedWithEdits()
    {
        Assert.All(_files, file => Assert.Equal(Edited, File.ReadAllText(file)));
        Assert.True(root.IsHostStarted);
    }

    public sealed class DpkgFactAttribute() : NeedsFactAttribute(Root, "chroot", "dpkg-buildflags", "gcc");
}
