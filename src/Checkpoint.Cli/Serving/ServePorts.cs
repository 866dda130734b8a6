using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Cli.Serving;

/// <summary>The ports of <c>serve</c>: one for each host from <paramref name="first"/> on, and seven higher one for each live page.
/// Those for Redis clients are seven higher again.</summary>
/// <param name="claim">An abstract socket that keeps another <c>serve</c> from choosing them before the hosts listen.</param>
internal sealed class ServePorts(int first, Socket claim) : IDisposable
{
    /// <summary>Apart from the ports of an installed host, and below those that Linux gives to outgoing connections.</summary>
    public const int Default = 14711;

    public const int Max = ushort.MaxValue - (2 * ServeDirectory.HostsMax);

    private const int Step = 20, Tries = 200;

    /// <param name="file">Has the directory's first port. A busy port does not change it.</param>
    /// <param name="demanded">The value of <c>--port</c>, or 0.</param>
    /// <exception cref="CliFailure">A demanded port is busy, or all are.</exception>
    public static ServePorts Take(string file, int demanded, int hosts, bool redis, Action<string> say)
    {
        var kept = demanded > 0 ? null : Read(file);
        var ports = TryTake(demanded > 0 ? demanded : kept ?? Default, hosts, redis, out var why);
        if (ports is null)
        {
            ports = Enumerable.Range(1, demanded > 0 ? 0 : Tries).Select(index => TryTake(Default + (index * Step), hosts, redis, out _))
                .FirstOrDefault(free => free is not null) ?? throw new CliFailure(ExitCode.LocalFile, why, "name another with --port");
            say($"{why}; using the ports from {ports.OfHost(0)} on{(kept is null ? "" : " for this run")}");
        }

        if (kept is null)
            File.WriteAllText(file, $"{ports.OfHost(0)}\n");
        return ports;
    }

    public int OfHost(int host) => first + host;

    public int OfPage(int host) => first + ServeDirectory.HostsMax + host;

    public int OfRedis(int host) => OfPage(host) + ServeDirectory.HostsMax;

    public void Dispose() => claim.Dispose();

    private static int? Read(string file) => !File.Exists(file) || File.ReadAllText(file) is not { Length: > 0 } text ? null
        : int.TryParse(text, CultureInfo.InvariantCulture, out var kept) && kept is > 0 and <= Max ? kept
        : throw new IOException($"{file} must have a port number; delete it to get new ports");

    private static ServePorts? TryTake(int first, int hosts, bool redis, out string why)
    {
        why = $"the ports from {first} on leave none for Redis clients";
        if (redis && first + hosts - 1 > Max)
            return null;
        var claim = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        var (ports, tried) = (new ServePorts(first, claim), first);
        try
        {
            claim.Bind(new UnixDomainSocketEndPoint($"\0checkpoint-serve-{first}"));
            foreach (var port in Enumerable.Range(0, hosts).SelectMany(host => new[] { ports.OfHost(host), ports.OfPage(host), ports.OfRedis(host) }.Take(redis ? 3 : 2)))
            {
                using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                probe.Bind(new IPEndPoint(IPAddress.Loopback, tried = port));
            }

            why = "";
            return ports;
        }
        catch (SocketException fault)
        {
            ports.Dispose();
            why = $"port {tried} {(fault.SocketErrorCode == SocketError.AddressAlreadyInUse ? "is in use" : $"cannot be used: {fault.Message}")}";
            return null;
        }
    }
}
