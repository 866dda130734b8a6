using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Http;

namespace Checkpoint.Tests.Host.Http;

public sealed class HttpEndpointTests : IDisposable
{
    private readonly HttpEndpoint _endpoint = new(
        new IPEndPoint(IPAddress.Loopback, 0),
        [],
        request => request.Path == "/fails" ? throw new InvalidOperationException("no such page") : new HttpAnswer(200, $"{request.Method} {request.Path}\n"),
        TimeProvider.System);

    public void Dispose() => _endpoint.Dispose();

    [Theory(DisplayName = "A request gets its answer, a wrong one what is wrong, and the connection ends")]
    [InlineData("GET /a?b=c HTTP/1.1\r\nHost: h\r\n\r\n", "HTTP/1.1 200 OK", "GET /a\n")]
    [InlineData("GET / HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK", "GET /\n")]
    [InlineData("HEAD / HTTP/1.1\r\n\r\n", "HTTP/1.1 200 OK", "")]
    [InlineData("POST / HTTP/1.1\r\nContent-Length: 4\r\n\r\nbody", "HTTP/1.1 405 Method Not Allowed", "only GET and HEAD\n")]
    [InlineData("GET /fails HTTP/1.1\r\n\r\n", "HTTP/1.1 500 Internal Server Error", "InvalidOperationException: no such page\n")]
    [InlineData("GET nowhere HTTP/1.1\r\n\r\n", "HTTP/1.1 400 Bad Request", "no request of HTTP 1.1\n")]
    [InlineData("GET / HTTP/2\r\n\r\n", "HTTP/1.1 400 Bad Request", "no request of HTTP 1.1\n")]
    [InlineData("\u0016\u0003\u0001\r\n\r\n", "HTTP/1.1 400 Bad Request", "no request of HTTP 1.1\n")]
    public void Answers(string request, string status, string body) => Assert.Equal((status, body), Ask(Encoding.ASCII.GetBytes(request)));

    [Fact(DisplayName = "A request without end is refused at its limit, and the client still reads why")]
    public void Too_long() => Assert.Equal("HTTP/1.1 431 Request Header Fields Too Large", Ask(new byte[20_000]).Status);

    [Fact(DisplayName = "Connections that say nothing keep nobody out: one more than there may be costs the oldest its place")]
    public void Silent_connections()
    {
        var silent = Enumerable.Range(0, 2 * HttpEndpoint.ConnectionsMax).Select(_ => Connect()).ToList();

        Assert.Equal(("HTTP/1.1 200 OK", "GET /\n"), Ask("GET / HTTP/1.1\r\n\r\n"u8));
        Assert.Equal(0, Received(silent[0]));
        silent.ForEach(connection => connection.Dispose());
    }

    [Fact(DisplayName = "However many ask while answers take their time, there are no more threads than connections allowed")]
    public async Task Slow_answers()
    {
        var (now, most) = (0, 0);
        using var slow = new HttpEndpoint(
            new IPEndPoint(IPAddress.Loopback, 0),
            [],
            _ =>
            {
                var count = Interlocked.Increment(ref now);
                for (var known = Volatile.Read(ref most); count > known; known = Volatile.Read(ref most))
                    Interlocked.CompareExchange(ref most, count, known);
                SpinWait.SpinUntil(() => Volatile.Read(ref now) > HttpEndpoint.ConnectionsMax, 50);
                Interlocked.Decrement(ref now);
                return new HttpAnswer(200, "late");
            },
            TimeProvider.System);
        var asking = Enumerable.Range(0, 4 * HttpEndpoint.ConnectionsMax).Select(_ => Task.Factory.StartNew(
            () =>
            {
                using var connection = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 30_000 };
                try
                {
                    connection.Connect(slow.Address);
                    connection.Send("GET / HTTP/1.1\r\n\r\n"u8);
                    Received(connection);
                }
                catch (SocketException e) when (e.SocketErrorCode is SocketError.ConnectionReset or SocketError.Shutdown)
                {
                    // The endpoint has closed it to make room before it could ask.
                }
            },
            TaskCreationOptions.LongRunning));

        await Task.WhenAll(asking.ToArray());

        Assert.InRange(most, 1, HttpEndpoint.ConnectionsMax);
    }

    [Theory(DisplayName = "checkpoint.http.endpoint is off, a port of the loopback address, or an address with its port")]
    [InlineData("off", null)]
    [InlineData("4713", "127.0.0.1:4713")]
    [InlineData("0.0.0.0:4713", "0.0.0.0:4713")]
    [InlineData("[::]:0", "[::]:0")]
    public void Endpoint(string text, string? endpoint) => Assert.Equal(endpoint, Read(text).Endpoint?.ToString());

    [Theory(DisplayName = "What is neither is a fault")]
    [InlineData("on")]
    [InlineData("70000")]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    [InlineData("::1:80")]
    [InlineData("host.example:80")]
    public void Endpoint_faults(string text) =>
        Assert.StartsWith("checkpoint.http.endpoint = ", Assert.Single(Assert.Throws<ConfigurationFaultsException>(() => Read(text)).Faults), StringComparison.Ordinal);

    private static HttpOptions Read(string endpoint) =>
        OptionsReader.Read(ConfigurationFactory.ParseString($"checkpoint.http.endpoint = \"{endpoint}\""), HttpOptions.Read);

    private Socket Connect()
    {
        var connection = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = 30_000 };
        connection.Connect(_endpoint.Address);
        return connection;
    }

    private static int Received(Socket connection)
    {
        try
        {
            return connection.Receive(new byte[1]);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
        {
            return 0;
        }
    }

    private (string Status, string Body) Ask(ReadOnlySpan<byte> request)
    {
        using var connection = Connect();
        connection.Send(request);
        using var answer = new StreamReader(new NetworkStream(connection));
        var parts = answer.ReadToEnd().Split("\r\n\r\n", 2);
        return (parts[0].Split("\r\n")[0], parts[1]);
    }
}
