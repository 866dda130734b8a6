using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The chroot of dpkg-root.sh. The tests of a class use it one after the other.</summary>
public sealed class DpkgRoot : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly string Script = Repository.PathOf("Checkpoint.Tests/Packaging/dpkg-root.sh");

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
    private bool _isMade;

    public bool IsHostStarted => File.ReadAllText(PathOf("run/host")) == "start\n";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    public string PathOf(string file) => Path.Combine(_directory, file);

    /// <summary>Afterwards the chroot exists, and has no package installed.</summary>
    public async Task ResetAsync()
    {
        if (!_isMade)
            AssertSuccess(await NativeRun.OfAsync(Script, [_directory], socket: "", Patience));
        _isMade = true;
        await PurgeAsync();
    }

    public async Task InstallAsync(string packages) => AssertSuccess(await TryInstallAsync(packages));

    public async Task RemoveAsync() => AssertSuccess(await DpkgAsync("--remove checkpointd checkpoint-tools"));

    public async Task PurgeAsync() => AssertSuccess(await DpkgAsync("--purge checkpointd checkpoint-tools"));

    internal Task<NativeRun> TryInstallAsync(string packages) => DpkgAsync($"--install /packages/{packages}/*.deb");

    private static void AssertSuccess(NativeRun run) => Assert.True(run.ExitCode == 0, run.Out + run.Error);

    private Task<NativeRun> DpkgAsync(string arguments) => NativeRun.OfAsync(
        "chroot",
        [_directory, "/bin/sh", "-c", $"unset DPKG_FORCE TMPDIR; true | PATH=/bin dpkg --force-depends --force-unsafe-io {arguments}"],
        socket: "",
        Patience);
}
