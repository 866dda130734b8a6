using System.Text;
using Checkpoint.Cli.Certificates;
using Checkpoint.Cli.Files;
using Checkpoint.Cli.Users;

namespace Checkpoint.Cli.Clusters;

/// <summary>The operator's directory with a cluster's plan, its authority and its bundles. One command at a time uses it.</summary>
internal sealed class ClusterDirectory : IDisposable
{
    public const string PasswordName = "redis-password";
    public const string ProxyName = "haproxy.cfg";
    public const string NewProxyName = "haproxy.cfg.new";

    /// <summary>A link to the authority that issues now, for <c>checkpoint certs init</c>.</summary>
    private const string AuthorityLink = "tls";

    private const string PlanName = "cluster.json";
    private const int RedisDatabases = 16;
    private const UnixFileMode Public = AtomicFile.OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly string _path;
    private readonly TimeProvider _clock;
    private readonly FileStream _lock;

    private ClusterDirectory(string path, TimeProvider clock)
    {
        _path = path;
        _clock = clock;
        _lock = new FileStream(PathOf(".lock"), FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
    }

    /// <summary>After <see cref="Save"/>: the operator has changed HAProxy's file, so the new one stands beside it.</summary>
    public bool KeepsEditedProxy { get; private set; }

    /// <summary>After <see cref="Save"/>: the earlier bundles had Redis users, and the new ones have none.</summary>
    public bool DropsRedisUsers { get; private set; }

    /// <param name="redisUser">Null leaves Redis off.</param>
    public static ClusterDirectory Create(string path, IEnumerable<string> settings, string? redisUser, TimeProvider clock)
    {
        if (Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any())
        {
            var advice = File.Exists(Path.Combine(path, PlanName))
                ? "name a new directory. 'checkpoint cluster renew' writes a cluster's bundles again"
                : $"name a new directory. This one has no {PlanName}, as after an interrupted 'cluster init'";
            throw new CliFailure(ExitCode.LocalFile, $"{path} is not empty", advice);
        }

        var password = RedisUser.NewPassword();
        var user = redisUser is null
            ? null
            : new UserChange(redisUser, [$"write:{redisUser}"], RedisDatabases) { Password = Encoding.ASCII.GetBytes(password) }.ApplyTo(null);

        Directory.CreateDirectory(path);
        File.SetUnixFileMode(path, AtomicFile.OwnerOnly | UnixFileMode.UserExecute);
        var directory = new ClusterDirectory(path, clock);
        directory.CreateAuthority(1);
        directory.Write(ClusterFiles.Settings, ClusterFiles.SettingsOf(settings), AtomicFile.OwnerOnly);
        if (user is not null)
        {
            directory.Write(ClusterFiles.Users, $"{user.Line}\n", AtomicFile.OwnerOnly);
            directory.Write(PasswordName, $"{password}\n", AtomicFile.OwnerOnly);
        }

        return directory;
    }

    public static ClusterDirectory Open(string path, TimeProvider clock) => File.Exists(Path.Combine(path, PlanName))
        ? new(path, clock)
        : throw new CliFailure(ExitCode.LocalFile, $"{path} has no {PlanName}", "name the directory that 'checkpoint cluster init' has made");

    public string PathOf(string name) => Path.Combine(_path, name);

    public string BundleOf(string machine) => PathOf($"{machine}.bundle");

    public ClusterPlan ReadPlan() => ClusterJson.Read(Read(PlanName), ClusterJson.Default.ClusterPlan, PathOf(PlanName));

    /// <summary>Keeps one that exists.</summary>
    public void CreateAuthority(int number)
    {
        // An interrupted command may have written only the key, which has then signed nothing.
        var folder = PathOf(AuthorityName(number));
        if (Directory.Exists(folder) && !File.Exists(Path.Combine(folder, ClusterFiles.Authority)))
            File.Delete(CertificateAuthority.KeyOf(folder, "authority"));
        CertificateAuthority.In(folder, _clock).Dispose();
    }

    public bool HasExpiredAuthority(ClusterPlan plan)
    {
        using var authority = CertificateAuthority.In(PathOf(AuthorityName(plan.IssuingAuthority())), _clock);
        return authority.HasExpired;
    }

    /// <summary>Writes all bundles with new certificates. The plan comes last, so that an interrupted command can be repeated.</summary>
    /// <returns>When the certificates expire.</returns>
    public DateTimeOffset Save(ClusterPlan changed)
    {
        if (HasExpiredAuthority(changed))
        {
            throw new CliFailure(
                ExitCode.LocalFile,
                "the cluster's certificate authority has expired; nothing was changed",
                $"make a new one: checkpoint cluster renew {_path} --authority-step {(changed.AuthoritySteps % 3) + 1}");
        }

        var plan = changed with { Revision = changed.Revision + 1 };
        var trusted = string.Concat(plan.TrustedAuthorities().Select(number => Read($"{AuthorityName(number)}/{ClusterFiles.Authority}")));
        var settings = HoconText.ReadUnresolved(PathOf(ClusterFiles.Settings));
        var shared = new Dictionary<string, string> { [ClusterFiles.Authority] = trusted, [ClusterFiles.Settings] = settings };
        if (File.Exists(PathOf(ClusterFiles.Users)))
            shared[ClusterFiles.Users] = ReadUsers(PathOf(ClusterFiles.Users));
        DropsRedisUsers = !HasUsers(shared) && PresentBundles().Any(bundle => HasUsers(bundle.Files));

        var issuing = AuthorityName(plan.IssuingAuthority());
        using var authority = CertificateAuthority.In(PathOf(issuing), _clock);
        var bundles = plan.WithMirrors().Select(machine => BundleOf(plan, machine, authority, shared)).ToList();
        plan = plan with { Issued = [.. (plan.Issued ?? ChecksumsOf(PresentBundles())).Union(ChecksumsOf(bundles))] };
        foreach (var bundle in bundles)
            Bundle.Of(plan, bundle.Machine, bundle.Files).Write(BundleOf(bundle.Machine.Name));
        foreach (var name in plan.Retired.Except(bundles.Select(bundle => bundle.Machine.Name)))
            File.Delete(BundleOf(name));

        // A copy that has followed the link has a folder here, in which the operator may have issued certificates since.
        if (new DirectoryInfo(PathOf(AuthorityLink)) is { Exists: true, LinkTarget: null } copied)
            copied.MoveTo(PathOf($"{AuthorityLink}-before-revision-{plan.Revision}"));
        File.Delete(PathOf(AuthorityLink));
        Directory.CreateSymbolicLink(PathOf(AuthorityLink), issuing);
        Write(ClusterFiles.Authority, trusted, Public);
        if (plan.HasProxy)
            WriteProxy(ClusterFiles.ProxyOf(plan));
        Write(PlanName, ClusterJson.Write(plan, ClusterJson.Default.ClusterPlan), Public);
        return authority.IssuesUntil;
    }

    public void Dispose() => _lock.Dispose();

    private static string AuthorityName(int number) => $"authority-{number}";

    /// <summary>A host only warns of a name that is not UTF-8, but a bundle would no longer have its bytes.</summary>
    private static string ReadUsers(string path)
    {
        var text = UsersFile.ReadText(path);
        var garbled = UsersFile.Parse(path, text).Users.FirstOrDefault(user => user.Line.Contains('\uFFFD', StringComparison.Ordinal));
        if (garbled is not null)
            throw new FormatException($"{path}: a right of {garbled.Name} is not UTF-8: save the file as UTF-8");
        return text;
    }

    private static bool HasUsers(IReadOnlyDictionary<string, string> files) =>
        !string.IsNullOrWhiteSpace(files.GetValueOrDefault(ClusterFiles.Users));

    private static Bundle BundleOf(ClusterPlan plan, ClusterMachine machine, CertificateAuthority authority, Dictionary<string, string> shared)
    {
        var issued = authority.IssueAsPem([machine.Name]);
        var files = new Dictionary<string, string>(shared)
        {
            [$"{machine.Name}.pem"] = issued.Certificate,
            [$"{machine.Name}.key"] = issued.Key,
            [ClusterFiles.Generated] = ClusterFiles.HostOf(plan, machine, hasRedis: shared.ContainsKey(ClusterFiles.Users)),
        };
        if (machine.HasEtcd)
            files[ClusterFiles.Etcd] = ClusterFiles.EtcdOf(plan, machine);
        if (plan.IsMirror(machine))
        {
            files.Remove(ClusterFiles.Users);
            files[ClusterFiles.Settings] = $"# Your own settings follow this include.\ninclude \"{ClusterFiles.Generated}\"\n";
            files[ClusterFiles.Generated] = MirrorSetup.ConfigurationOf(plan, machine);
        }

        return Bundle.Of(plan, machine, files);
    }

    private static IEnumerable<string> ChecksumsOf(IEnumerable<Bundle> bundles) =>
        bundles.SelectMany(bundle => ClusterFiles.Tracked.Select(bundle.Manifest.Checksums.GetValueOrDefault)).OfType<string>();

    /// <returns>Null for a file that no machine would install. It is about to be written again.</returns>
    private static Bundle? TryReadBundle(string path)
    {
        try
        {
            return Bundle.Read(path);
        }
        catch (CliFailure)
        {
            return null;
        }
    }

    /// <summary>That file invites edits, so only an unchanged one is replaced.</summary>
    private void WriteProxy(string text)
    {
        var present = File.Exists(PathOf(ProxyName)) ? Read(ProxyName) : text;
        KeepsEditedProxy = present != text && present != ClusterFiles.ProxyOf(ReadPlan());
        Write(KeepsEditedProxy ? NewProxyName : ProxyName, text, Public);
    }

    private IEnumerable<Bundle> PresentBundles() => Directory.GetFiles(_path, "*.bundle").Select(TryReadBundle).OfType<Bundle>();

    private string Read(string name) => File.ReadAllText(PathOf(name));

    private void Write(string name, string text, UnixFileMode mode)
    {
        using var file = new AtomicFile(PathOf(name), mode);
        file.Stream.Write(Encoding.UTF8.GetBytes(text));
        file.Commit(replaces: true);
    }
}
