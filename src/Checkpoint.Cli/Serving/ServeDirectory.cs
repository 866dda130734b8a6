using System.Data.Common;
using System.Globalization;
using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Text;
using static System.IO.Path;

namespace Checkpoint.Cli.Serving;

/// <summary>
/// The data directory of <c>serve</c>: the journal, the secret, and for each host a directory and a configuration file.
/// The file <c>port</c> has the first of its ports, so that addresses stay the same over restarts.
/// </summary>
internal sealed class ServeDirectory(string path, int hosts, int firstPort, FileStream taken) : IDisposable
{
    public const int HostsMax = 7;

    /// <summary>Below the ports that Linux gives to outgoing connections.</summary>
    private const int PortMin = 20_000, PortMax = 30_000;

    private const int SocketMaxBytes = 107;

    public string Path => path;

    public int Hosts => hosts;

    public string LivePage => $"http://127.0.0.1:{PagePortOf(0)}/";

    public string ConnectionString
    {
        get
        {
            var text = new StringBuilder(string.Join(',', Addresses));
            DbConnectionStringBuilder.AppendKeyValuePair(text, "SecretFile", Combine(path, "secret"));
            return text.ToString();
        }
    }

    private IEnumerable<string> Addresses => Enumerable.Range(0, hosts).Select(host => $"127.0.0.1:{firstPort + host}");

    public static string NameOf(int host) => $"node{host + 1}";

    /// <param name="hosts">0: as many as before.</param>
    /// <exception cref="CliFailure">It cannot be used.</exception>
    public static ServeDirectory Open(string path, int hosts)
    {
        if (hosts > HostsMax)
            throw new CliFailure(ExitCode.Usage, $"--hosts {hosts}: at most {HostsMax}");
        FileStream? taken = null;
        try
        {
            path = TrimEndingDirectorySeparator(GetFullPath(path));
            if (Directory.Exists(path) && !File.Exists(Combine(path, PrivateDirectory.LockName)) && Directory.EnumerateFileSystemEntries(path).Any(entry => GetFileName(entry) != "lost+found"))
                throw new CliFailure(ExitCode.LocalFile, $"{path} has other files, and serve would make it private", "name a new or empty directory with --data");
            var before = Enumerable.Range(1, HostsMax).LastOrDefault(count => Directory.Exists(Combine(path, NameOf(count - 1))), 1);
            if (hosts > 0 && hosts < before)
                throw new CliFailure(ExitCode.Usage, $"{path} has the stores of {before} hosts, and any of them may have the newest content", "leave out --hosts, or name another directory with --data");
            taken = PrivateDirectory.TryTake(path) ?? throw new CliFailure(ExitCode.LocalFile, $"another 'checkpoint serve' is using {path}", "stop it, or name another directory with --data");
            var directory = new ServeDirectory(path, Math.Max(hosts, before), FirstPort(Combine(path, "port")), taken);
            for (var host = 0; host < directory.Hosts; host++)
                File.WriteAllText(directory.ConfigurationOf(host), directory.TextOf(host));
            return directory;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
        {
            taken?.Dispose();
            throw new CliFailure(ExitCode.LocalFile, $"the data directory '{path}' cannot be used: {fault.Message}");
        }
    }

    public string ConfigurationOf(int host) => Combine(path, $"{NameOf(host)}.conf");

    public string SocketOf(int host) => Combine(path, NameOf(host), "checkpoint.sock");

    public string LogOf(int host) => Combine(path, $"{NameOf(host)}.log");

    public void Dispose() => taken.Dispose();

    private static int FirstPort(string file)
    {
        if (File.Exists(file) && File.ReadAllText(file) is { Length: > 0 } text)
            return int.TryParse(text, CultureInfo.InvariantCulture, out var kept) && kept is > 0 and <= ushort.MaxValue - (2 * HostsMax)
                ? kept
                : throw new IOException($"{file} must have a port number; delete it to get new ports");

        var used = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port).ToHashSet();
        var port = RandomNumberGenerator.GetInt32(PortMin, PortMax);
        while (used.Overlaps(Enumerable.Range(port, 2 * HostsMax)))
            port++;
        File.WriteAllText(file, $"{port}\n");
        return port;
    }

    private int PagePortOf(int host) => firstPort + HostsMax + host;

    /// <summary>Hosts run in this directory, so a socket whose path is too long for the kernel can be named from there.</summary>
    private string TextOf(int host) => $$"""
        # Written by 'checkpoint serve' at each start. To change a setting, copy this file and run checkpointd with it.
        checkpoint {
          node-name = {{NameOf(host)}}
          data-directory = {{HoconText.Quoted(Combine(path, NameOf(host)))}}
          gateway.socket = {{HoconText.Quoted(Encoding.UTF8.GetByteCount(SocketOf(host)) <= SocketMaxBytes ? SocketOf(host) : $"/proc/self/cwd/{GetRelativePath(path, SocketOf(host))}")}}
          secret-file = {{HoconText.Quoted(Combine(path, "secret"))}}
          journal.file = {{HoconText.Quoted(Combine(path, "journal.db"))}}
          log.file = {{HoconText.Quoted(LogOf(host))}}
          log.format = plain
          store.level = background
          http.endpoint = {{PagePortOf(host)}}

          # For a machine that also compiles. A killed host is still noticed at once.
          replication { detection = 10s, lease = 3s }
        }
        akka {
          remote.checkpoint-tcp { hostname = "127.0.0.1", port = {{firstPort + host}} }
          cluster.seed-nodes = [{{string.Join(", ", Addresses.Select(address => $"\"akka.tcp://checkpoint@{address}\""))}}]
        }

        """;
}
