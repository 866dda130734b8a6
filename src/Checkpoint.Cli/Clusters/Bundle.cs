using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using Checkpoint.Cli.Files;

namespace Checkpoint.Cli.Clusters;

/// <summary>Describes a bundle. A machine keeps that of its last one.</summary>
/// <param name="Checksums">The SHA-256 of each file, by name.</param>
/// <param name="IsInstalled">On a machine: its first installation has got as far as starting the host.</param>
internal sealed record BundleManifest(ClusterPlan Cluster, ClusterMachine Machine, IReadOnlyDictionary<string, string> Checksums, bool IsInstalled = false);

/// <summary>The files of one machine, as a tar archive that only its owner can read.</summary>
internal sealed record Bundle(BundleManifest Manifest, IReadOnlyDictionary<string, string> Files)
{
    public const string ManifestName = "bundle.json";

    private const int MaxBytes = 64 << 20;

    public ClusterPlan Cluster => Manifest.Cluster;

    public ClusterMachine Machine => Manifest.Machine;

    public string CertificateName => $"{Machine.Name}.pem";

    public string KeyName => $"{Machine.Name}.key";

    public EtcdCredentials Credentials => new(Files[CertificateName], Files[KeyName], Files[ClusterFiles.Authority]);

    /// <summary>In the order of their installation: the settings come last, because they turn the host into one of the cluster.</summary>
    public IEnumerable<string> HostFiles =>
        new[] { ClusterFiles.Authority, KeyName, CertificateName, ClusterFiles.Users, ClusterFiles.Generated, ClusterFiles.Settings }
            .Where(name => name != ClusterFiles.Users || Manifest.Checksums.ContainsKey(name));

    public static Bundle Of(ClusterPlan plan, ClusterMachine machine, IReadOnlyDictionary<string, string> files) =>
        new(new(plan, machine, files.ToDictionary(file => file.Key, file => ChecksumOf(file.Value))), files);

    public static string ChecksumOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    /// <exception cref="CliFailure">It is no whole bundle, or others have access to it.</exception>
    public static Bundle Read(string path)
    {
        var files = FilesOf(path);
        var manifest = files.GetValueOrDefault(ManifestName) ?? throw Damaged(path, $"it has no {ManifestName}");
        var bundle = new Bundle(ClusterJson.Read(manifest, ClusterJson.Default.BundleManifest, path), files);
        if (!HostNames.IsHostName(bundle.Machine.Name))
            throw Damaged(path, "its machine has no valid name");
        foreach (var name in bundle.HostFiles.Concat(bundle.Machine.HasEtcd ? [ClusterFiles.Etcd] : []))
            if (!files.TryGetValue(name, out var text) || ChecksumOf(text) != bundle.Manifest.Checksums.GetValueOrDefault(name))
                throw Damaged(path, $"{name} is missing or was changed");

        const UnixFileMode Shared = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;
        if ((File.GetUnixFileMode(path) & Shared) != 0)
            throw new CliFailure(ExitCode.LocalFile, $"other users have access to {path}, whose key admits to the cluster", $"chmod 600 {path}");
        return bundle;
    }

    public void Write(string path)
    {
        using var file = new AtomicFile(path, AtomicFile.OwnerOnly);
        using (var tar = new TarWriter(file.Stream, leaveOpen: true))
        {
            foreach (var (name, text) in Files.Append(new(ManifestName, ClusterJson.Write(Manifest, ClusterJson.Default.BundleManifest))))
            {
                using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
                tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name) { DataStream = content, Mode = AtomicFile.OwnerOnly });
            }
        }

        file.Commit(replaces: true);
    }

    private static Dictionary<string, string> FilesOf(string path)
    {
        if (FileCalls.StatusOf(path) is not { Kind: FileType.Regular })
            throw new CliFailure(ExitCode.LocalFile, $"there is no file {path}");
        using var file = File.OpenRead(path);
        if (file.Length > MaxBytes)
            throw Damaged(path, $"it has more than {MaxBytes} bytes");
        try
        {
            Dictionary<string, string> files = [];
            using var tar = new TarReader(file);
            for (var entry = tar.GetNextEntry(); entry is not null; entry = tar.GetNextEntry())
            {
                using var content = new StreamReader(entry.DataStream ?? Stream.Null, leaveOpen: true);
                files[entry.Name] = content.ReadToEnd();
            }

            return files;
        }
        catch (Exception fault) when (fault is InvalidDataException or EndOfStreamException or NotSupportedException or OverflowException)
        {
            throw Damaged(path, fault.Message);
        }
    }

    private static CliFailure Damaged(string path, string why) =>
        new(ExitCode.LocalFile, $"{path} is no whole bundle: {why}", "copy it again from the directory of 'checkpoint cluster init'");
}
