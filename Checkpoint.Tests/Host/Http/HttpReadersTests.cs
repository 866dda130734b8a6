using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Http;

namespace Checkpoint.Tests.Host.Http;

/// <summary>What other machines get of an endpoint. The address 127.0.0.2 stands for one of them.</summary>
public sealed class HttpReadersTests
{
    private const string Refusal = "127.0.0.2 is not in checkpoint.http.readers, so it gets only the probes\n";
    private const string No = "no; only checkpoint.http.readers get the reason\n";
    private const string Details = "ckpt-b.example is missing\n";

    [Theory(DisplayName = "By default a stranger learns only the status codes of the probes")]
    [InlineData("/", 200, 403, Refusal)]
    [InlineData("/metrics", 200, 403, Refusal)]
    [InlineData("/cluster?all=true", 200, 403, Refusal)]
    [InlineData("/content/refusals", 200, 403, Refusal)]
    [InlineData("/healthz", 200, 200, "ok\n")]
    [InlineData("/readyz", 200, 200, "ready\n")]
    [InlineData("/primary", 200, 200, "primary\n")]
    [InlineData("/healthz", 503, 503, No)]
    [InlineData("/readyz", 503, 503, No)]
    [InlineData("/primary", 503, 503, No)]
    public void Stranger(string path, int pageCode, int code, string body) =>
        Assert.Equal((code, body), Ask("", "127.0.0.2", path, _ => new(pageCode, Details)));

    [Fact(DisplayName = "A stranger does not learn why a probe has failed with an exception")]
    public void Failed_probe() => Assert.Equal((500, No), Ask("", "127.0.0.2", "/readyz", _ => throw new IOException(Details)));

    [Theory(DisplayName = "The own machine and the named addresses and networks may read")]
    [InlineData("", "127.0.0.1", 200)]
    [InlineData("127.0.0.2", "127.0.0.1", 200)]
    [InlineData("127.0.0.2", "127.0.0.2", 200)]
    [InlineData("127.0.0.2", "127.0.0.3", 403)]
    [InlineData("127.0.1.0/24", "127.0.1.9", 200)]
    [InlineData("127.0.1.0/24", "127.0.2.9", 403)]
    [InlineData("0.0.0.0/0", "127.0.0.2", 200)]
    [InlineData("2001:db8::/32", "127.0.0.2", 403)]
    public void Readers(string reader, string peer, int code) => Assert.Equal(code, Ask(reader, peer, "/metrics", _ => new(200, "")).Code);

    [Theory(DisplayName = "IPv6 readers are matched too")]
    [InlineData("", "::1", true)]
    [InlineData("2001:db8::7", "2001:db8::7", true)]
    [InlineData("2001:db8::7", "2001:db8::8", false)]
    [InlineData("2001:db8::/32", "2001:db8::8", true)]
    public void Ipv6(string reader, string peer, bool isReader) =>
        Assert.Equal(isReader, new HttpReaders(Read(reader)).Contains(IPAddress.Parse(peer)));

    [Theory(DisplayName = "A reader that is no address or network is refused")]
    [InlineData("prometheus.example")]
    [InlineData("10.1")]
    [InlineData("010.0.0.0/8")]
    [InlineData("10.0.0.0/33")]
    [InlineData("10.0.0.1:9090")]
    [InlineData("10.0.0.1, 10.0.0.2")]
    [InlineData("0.0.0.0")]
    public void Faults(string reader)
    {
        var faults = Assert.Throws<ConfigurationFaultsException>(() => Read(reader)).Faults;

        Assert.StartsWith($"checkpoint.http.readers has {reader}, must", Assert.Single(faults), StringComparison.Ordinal);
    }

    private static IReadOnlyList<IPNetwork> Read(string reader)
    {
        var text = reader.Length == 0 ? "checkpoint.http.endpoint = 0" : $"checkpoint.http.readers = [\"{reader}\"]";
        return OptionsReader.Read(ConfigurationFactory.ParseString(text), HttpOptions.Read).Readers;
    }

    private static (int Code, string Body) Ask(string reader, string peer, string path, Func<HttpRequest, HttpAnswer> page)
    {
        using var endpoint = new HttpEndpoint(new IPEndPoint(IPAddress.Loopback, 0), Read(reader), page, TimeProvider.System);
        using var connection = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        connection.Bind(new IPEndPoint(IPAddress.Parse(peer), 0));
        connection.Connect(endpoint.Address);
        connection.Send(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\n\r\n"));
        using var stream = new StreamReader(new NetworkStream(connection));
        var answer = stream.ReadToEnd();
        return (int.Parse(answer.Split(' ')[1], provider: null), answer.Split("\r\n\r\n", 2)[1]);
    }
}
