using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>A scripted Redis on loopback for <c>checkpoint migrate</c>. It has strings and hashes, and lists two keys in each SCAN.</summary>
internal sealed class FakeRedisSource : IAsyncDisposable
{
    /// <summary>As a reply of <see cref="Script"/>, it closes the connection.</summary>
    public const string Close = "";

    private const int KeysPerScan = 2;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _connections = [];
    private readonly Task _accepting;

    public FakeRedisSource()
    {
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public string Url => $"redis://{_listener.LocalEndpoint}";

    /// <summary>In the order of SCAN. A string has one element, and a hash has its fields and values in turn.</summary>
    public OrderedDictionary<string, string[]> Keys { get; } = [];

    /// <summary>Sees each command first, with spaces between its words. It returns the bytes of a reply, or null for the usual one.</summary>
    public Func<string, string?> Script { get; set; } = _ => null;

    public int Connections => _connections.Count;

    public static string Bulk(string text) => $"${text.Length}\r\n{text}\r\n";

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _accepting;
        _listener.Dispose();
        await Task.WhenAll(_connections);
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _connections.Add(ServeAsync(await _listener.AcceptSocketAsync(_stop.Token)));
        }
        catch (OperationCanceledException)
        {
            // The test is over.
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        socket.NoDelay = true;
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        using var peer = new RespClient(stream);
        try
        {
            while (true)
            {
                string[] command = [.. (await peer.ReadAsync()).Items!.Select(word => word.Text)];
                var reply = Script(string.Join(' ', command)) ?? Answer(command);
                if (reply == Close)
                    return;
                await stream.WriteAsync(Encoding.Latin1.GetBytes(reply));
            }
        }
        catch (IOException)
        {
            // The command line has closed the connection.
        }
    }

    private string Answer(string[] command) => command switch
    {
        ["ECHO", var text] => Bulk(text),
        ["PING"] => "+PONG\r\n",
        ["SELECT", "0"] => "+OK\r\n",
        ["INFO", ..] => Bulk(""),
        ["SCAN", var cursor, ..] => Scan(int.Parse(cursor, CultureInfo.InvariantCulture)),
        ["TYPE", var key] => Keys.GetValueOrDefault(key) switch { null => "+none\r\n", [_] => "+string\r\n", _ => "+hash\r\n" },
        ["STRLEN", var key] => $":{Keys[key][0].Length}\r\n",
        ["GET", var key] => Bulk(Keys[key][0]),
        ["HGETALL", var key] => RespClient.Encode(Keys[key]),
        ["PTTL", _] => ":-1\r\n",
        _ => $"-ERR unknown command '{command[0]}'\r\n",
    };

    private string Scan(int cursor)
    {
        var next = cursor + KeysPerScan < Keys.Count ? cursor + KeysPerScan : 0;
        return $"*2\r\n{Bulk($"{next}")}{RespClient.Encode([.. Keys.Keys.Skip(cursor).Take(KeysPerScan)])}";
    }
}
