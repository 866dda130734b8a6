using System.Data.Common;
using System.Globalization;
using System.Text;
using Checkpoint.Client;
using Checkpoint.Client.Connection;
using static System.IO.Path;

namespace Checkpoint.Cli.Serving;

/// <summary>
/// The data directory of <c>serve</c>: the journal, the secret, and for each host a directory and a configuration file.
/// The file <c>port</c> has the first of its ports, so that addresses stay the same over restarts.
/// </summary>
internal sealed class ServeDirectory(string path, int hosts, ServePorts ports, FileStream taken) : IDisposable
{
    public const int HostsMax = 7;

    /// <summary>Exists while a start with more hosts has not succeeded, and has their number before it.</summary>
    private const string GrowingName = "growing";

    public const int SocketMaxBytes = 107;

    private string? _redisLogin;

    public string Path => path;

    /// <summary>Null without <c>--redis</c>.</summary>
    public string? RedisAddress => _redisLogin is null ? null : $"redis://{_redisLogin}127.0.0.1:{ports.OfRedis(0)}";

    public int Hosts => hosts;

    public string LivePage => $"http://127.0.0.1:{ports.OfPage(0)}/";

    /// <summary>With a key that opens only the page. A browser does not send a fragment.</summary>
    public string ContentPage => $"{LivePage}#key={ClientProof.PageKeyOf(Combine(path, "secret"))}";

    /// <summary>Hosts have run here before.</summary>
    public bool HasStores { get; } = StoresIn(path) > 0;

    public CheckpointClientOptions ClientOptions => FitsSocket(SocketOf(0))
        ? new() { Transport = ClientTransport.Socket, SocketPath = SocketOf(0) }
        : CheckpointClientOptions.Parse(ConnectionString);

    public string ConnectionString
    {
        get
        {
            var text = new StringBuilder(string.Join(',', Addresses));
            DbConnectionStringBuilder.AppendKeyValuePair(text, "SecretFile", Combine(path, "secret"));
            return text.ToString();
        }
    }

    private IEnumerable<string> Addresses => Enumerable.Range(0, hosts).Select(host => $"127.0.0.1:{ports.OfHost(host)}");

    public static string NameOf(int host) => $"node{host + 1}";

    /// <param name="hosts">0: as many as before.</param>
    /// <param name="port">0: the same as before, or the default.</param>
    /// <exception cref="CliFailure">It cannot be used.</exception>
    public static ServeDirectory Open(string path, int hosts, int port, bool redis, Action<string> say)
    {
        if (hosts > HostsMax)
            throw new CliFailure(ExitCode.Usage, $"--hosts {hosts}: at most {HostsMax}");
        if (port > ServePorts.Max)
            throw new CliFailure(ExitCode.Usage, $"--port {port}: at most {ServePorts.Max}");
        FileStream? taken = null;
        try
        {
            path = TrimEndingDirectorySeparator(GetFullPath(path));
            if (Directory.Exists(path) && !File.Exists(Combine(path, PrivateDirectory.LockName)) && Directory.EnumerateFileSystemEntries(path).Any(entry => GetFileName(entry) != "lost+found"))
                throw new CliFailure(ExitCode.LocalFile, $"{path} has other files, and serve would make it private", "name a new or empty directory with --data");
            var (stores, growing) = (Math.Max(1, StoresIn(path)), Combine(path, GrowingName));
            var before = File.Exists(growing) && int.TryParse(File.ReadAllText(growing), CultureInfo.InvariantCulture, out var had) ? had : stores;
            if (hosts > 0 && hosts < before)
                throw new CliFailure(ExitCode.Usage, $"{path} has the stores of {before} hosts, and any of them may have the newest content", "leave out --hosts, or name another directory with --data");
            taken = PrivateDirectory.TryTake(path) ?? throw new CliFailure(ExitCode.LocalFile, $"another 'checkpoint serve' is using {path}", "stop it, or name another directory with --data");
            if (hosts > 0 && hosts < stores)
                say($"starting {stores} hosts, because an unfinished start left their stores, and the restore may need them");
            hosts = Math.Max(hosts, stores);
            var directory = new ServeDirectory(path, hosts, ServePorts.Take(Combine(path, "port"), port, hosts, redis, say), taken);
            directory._redisLogin = redis ? ServedRedis.LoginOf(path) : null;
            if (hosts > before)
                File.WriteAllText(growing, $"{before}\n");
            for (var host = 0; host < directory.Hosts; host++)
                File.WriteAllText(directory.ConfigurationOf(host), directory.TextOf(host) + directory.RedisTextOf(host));
            return directory;
        }
        catch (CliFailure)
        {
            taken?.Dispose();
            throw;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
        {
            taken?.Dispose();
            throw new CliFailure(ExitCode.LocalFile, $"the data directory '{path}' cannot be used: {fault.Message}");
        }
    }

    public string ConfigurationOf(int host) => Combine(path, $"{NameOf(host)}.conf");

    public static bool FitsSocket(string path) => Encoding.UTF8.GetByteCount(path) <= SocketMaxBytes;

    public string SocketOf(int host) => Combine(path, NameOf(host), "checkpoint.sock");

    public string LogOf(int host) => Combine(path, $"{NameOf(host)}.log");

    /// <summary>From now on any of the hosts may have the newest content.</summary>
    public void MarkStarted() => File.Delete(Combine(path, GrowingName));

    public void Dispose()
    {
        ports.Dispose();
        taken.Dispose();
    }

    /// <summary>A host that failed before it made its store does not count.</summary>
    private static int StoresIn(string path) =>
        Enumerable.Range(1, HostsMax).LastOrDefault(count => Directory.Exists(Combine(path, NameOf(count - 1), "store")));

    private string RedisTextOf(int host) => _redisLogin is null
        ? ""
        : $"checkpoint.redis {{ endpoint = {ports.OfRedis(host)}, users-file = {HoconText.Quoted(Combine(path, ServedRedis.UsersName))} }}\n";

    /// <summary>Hosts run in this directory, so a socket whose path is too long for the kernel can be named from there.</summary>
    private string TextOf(int host) => $$"""
        # Written by 'checkpoint serve' at each start. To change a setting, copy this file and run checkpointd with it.
        checkpoint {
          node-name = {{NameOf(host)}}
          data-directory = {{HoconText.Quoted(Combine(path, NameOf(host)))}}
          gateway.socket = {{HoconText.Quoted(FitsSocket(SocketOf(host)) ? SocketOf(host) : $"/proc/self/cwd/{GetRelativePath(path, SocketOf(host))}")}}
          secret-file = {{HoconText.Quoted(Combine(path, "secret"))}}
          journal.file = {{HoconText.Quoted(Combine(path, "journal.db"))}}
          log.file = {{HoconText.Quoted(LogOf(host))}}
          log.format = plain
          store.level = background
          store.hosts-move-together = on
          http.endpoint = {{ports.OfPage(host)}}

          # For a machine that also compiles. A killed host is still noticed at once.
          replication { detection = 10s, lease = 3s }
        }
        akka {
          remote.checkpoint-tcp { hostname = "127.0.0.1", port = {{ports.OfHost(host)}} }
          cluster.seed-nodes = [{{string.Join(", ", Addresses.Select(address => $"\"akka.tcp://checkpoint@{address}\""))}}]
        }

        """;
}
