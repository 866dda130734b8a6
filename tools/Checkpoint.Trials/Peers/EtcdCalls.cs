using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace Checkpoint.Trials.Peers;

/// <summary>Calls a member of etcd over gRPC, its native protocol.</summary>
internal sealed class EtcdCalls(string url, SslClientAuthenticationOptions? tls = null) : IDisposable
{
    private const int HeaderBytes = 5;

    /// <summary>The largest that .NET allows, so that flow control does not slow etcd's large answers.</summary>
    private const int WindowBytes = 16 << 20;

    private readonly HttpClient _http =
        new(new SocketsHttpHandler { UseProxy = false, SslOptions = tls ?? new(), InitialHttp2StreamWindowSize = WindowBytes });

    /// <summary>A protobuf message whose fields are strings, bytes or messages.</summary>
    public static byte[] MessageOf(params IEnumerable<(int Number, byte[] Value)> fields)
    {
        using var message = new MemoryStream();
        using (var output = new CodedOutputStream(message, bufferSize: 256, leaveOpen: true))
        {
            foreach (var (number, value) in fields)
            {
                output.WriteTag(number, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(UnsafeByteOperations.UnsafeWrap(value));
            }
        }

        return message.ToArray();
    }

    /// <summary>Each value of a field that has strings, bytes or messages.</summary>
    public static IEnumerable<ByteString> ValuesOf(ByteString message, int number)
    {
        using var input = message.CreateCodedInput();
        while (input.ReadTag() is not 0 and var tag)
        {
            if (WireFormat.GetTagFieldNumber(tag) == number)
                yield return input.ReadBytes();
            else
                input.SkipLastField();
        }
    }

    /// <param name="method">Such as KV/Put.</param>
    public async Task<ByteString> CallAsync(string method, byte[] message, CancellationToken cancel)
    {
        using var request = RequestOf(method, message);
        using var response = await _http.SendAsync(request, cancel);
        if (!response.TrailingHeaders.TryGetValues("grpc-status", out var status) || status.Single() != "0")
            throw new TrialException($"etcd has refused {method}: {response}");
        var framed = await response.Content.ReadAsByteArrayAsync(cancel);
        return UnsafeByteOperations.UnsafeWrap(framed.AsMemory(HeaderBytes));
    }

    /// <summary>Sends one message, and yields the answers until it is cancelled.</summary>
    public async IAsyncEnumerable<ByteString> StreamAsync(string method, byte[] message, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var request = RequestOf(method, message);
        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        await using var answers = await response.Content.ReadAsStreamAsync(cancel);
        var header = new byte[HeaderBytes];
        while (true)
        {
            await answers.ReadExactlyAsync(header, cancel);
            var answer = new byte[BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(1))];
            await answers.ReadExactlyAsync(answer, cancel);
            yield return UnsafeByteOperations.UnsafeWrap(answer);
        }
    }

    public void Dispose() => _http.Dispose();

    private HttpRequestMessage RequestOf(string method, byte[] message)
    {
        var framed = new byte[HeaderBytes + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        message.CopyTo(framed, HeaderBytes);
        return new(HttpMethod.Post, $"{url}/etcdserverpb.{method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(framed) { Headers = { ContentType = new("application/grpc") } },
        };
    }
}
