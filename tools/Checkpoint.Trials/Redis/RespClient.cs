using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Checkpoint.Trials.Redis;

/// <summary>A reply as it was on the wire.</summary>
/// <param name="Text">One character for each byte. "(nil)" for the nulls of RESP2.</param>
public sealed record RespValue(char Kind, string Text, IReadOnlyList<RespValue>? Items = null)
{
    public bool IsNil => Kind == '_' || Text == "(nil)";

    /// <summary>0 for nil.</summary>
    public long Number => IsNil ? 0 : long.Parse(Text, CultureInfo.InvariantCulture);

    /// <summary>As <c>*[+OK, :1, $text]</c>.</summary>
    public override string ToString() => Items is null ? $"{Kind}{Text}" : $"{Kind}[{string.Join(", ", Items)}]";
}

/// <summary>Unlike a library it never resends or converts anything, so checks see what the server did. Not thread-safe.</summary>
public sealed class RespClient(Stream stream) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly BufferedStream _input = new(stream);
    private readonly byte[] _byte = new byte[1];

    public static async Task<NetworkStream> OpenAsync(int port, IPAddress? address = null)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address ?? IPAddress.Loopback, port);
            return new(socket, ownsSocket: true);
        }
        catch (SocketException refused)
        {
            socket.Dispose();
            throw new IOException(refused.Message, refused);
        }
    }

    /// <param name="login">The arguments of AUTH, if any.</param>
    public static async Task<RespClient> ConnectAsync(int port, params string[] login)
    {
        var client = new RespClient(await OpenAsync(port));
        return login.Length > 0 && await client.CallAsync(["AUTH", .. login]) is { Kind: '-' } refusal
            ? throw new TrialException($"{refusal}")
            : client;
    }

    public static string Encode(params string[] command) =>
        $"*{command.Length}\r\n{string.Concat(command.Select(argument => $"${argument.Length}\r\n{argument}\r\n"))}";

    public async Task<RespValue> CallAsync(params string[] command) => (await PipelineAsync(command))[0];

    /// <summary>Sends all commands before it reads a reply.</summary>
    public async Task<List<RespValue>> PipelineAsync(params IReadOnlyList<string[]> commands)
    {
        await SendAsync(string.Concat(commands.Select(Encode)));
        List<RespValue> replies = [];
        while (replies.Count < commands.Count)
            replies.Add(await ReadAsync());
        return replies;
    }

    public Task SendAsync(string bytes) => stream.WriteAsync(Encoding.Latin1.GetBytes(bytes)).AsTask().WaitAsync(Patience);

    /// <exception cref="IOException">The connection has ended.</exception>
    public Task<RespValue> ReadAsync() => ReadValueAsync().WaitAsync(Patience);

    public void Dispose() => _input.Dispose();

    private async Task<RespValue> ReadValueAsync()
    {
        var line = new StringBuilder();
        for (_byte[0] = 0; _byte[0] != '\n'; line.Append((char)_byte[0]))
            await _input.ReadExactlyAsync(_byte);
        var head = new RespValue(line[0], line.ToString(1, line.Length - 3));
        if (head.Kind is not ('$' or '=' or '*' or '%' or '>' or '~'))
            return head;
        if (head.Number < 0)
            return head with { Text = "(nil)" };
        if (head.Kind is '$' or '=')
        {
            var bytes = new byte[head.Number + 2];
            await _input.ReadExactlyAsync(bytes);
            return head with { Text = Encoding.Latin1.GetString(bytes, 0, bytes.Length - 2) };
        }

        var items = new RespValue[head.Number * (head.Kind == '%' ? 2 : 1)];
        for (var index = 0; index < items.Length; index++)
            items[index] = await ReadValueAsync();
        return head with { Items = items };
    }
}
