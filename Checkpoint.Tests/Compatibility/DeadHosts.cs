using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Checkpoint.Tests.Compatibility;

/// <summary>The ports of the hosts that an old journal names: bound and not listening, so that those hosts are known to be dead.</summary>
/// <remarks>A process has one set of them, so the classes that use it share a collection.</remarks>
internal sealed class DeadHosts : IDisposable
{
    private readonly List<Socket> _ports = [];

    public DeadHosts()
    {
        foreach (var port in new[] { 4711, 4712, 4713 })
        {
            _ports.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
            _ports[^1].Bind(new IPEndPoint(Address, port));
        }
    }

    /// <summary>Replaces 127.0.0.1, where a developer's own hosts may run. It has the same length, and differs between test runs.</summary>
    public static IPAddress Address { get; } = new([127, Digit(1), Digit(9), Digit(81)]);

    /// <summary>Puts <see cref="Address"/> into rows that are written in hexadecimal.</summary>
    public static string Move(string rows) => rows.Replace(Hex("127.0.0.1:"), Hex($"{Address}:"));

    public void Dispose() => _ports.ForEach(port => port.Dispose());

    private static byte Digit(int place) => (byte)(1 + (Environment.ProcessId / place % 9));

    private static string Hex(string text) => Convert.ToHexStringLower(Encoding.ASCII.GetBytes(text));
}
