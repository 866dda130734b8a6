using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using Google.Protobuf;

namespace Checkpoint.Trials.Peers;

/// <summary>Puts at the leader of an etcd over gRPC, its native protocol.</summary>
public sealed class EtcdMeter(string leaderUrl, SslClientAuthenticationOptions? tls = null) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, SslOptions = tls ?? new() });

    /// <summary>Each client puts its own key at the leader, one put at a time.</summary>
    public async Task<PeerSample> MeasureAsync(int clients, int bytes, CancellationToken cancel)
    {
        var since = Stopwatch.StartNew();
        var latencies = await Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
        {
            var (put, own) = (PutOf($"key-{client}", bytes), new List<TimeSpan>());
            for (var began = since.Elapsed; began < PeerOptions.WarmUp + PeerOptions.Duration; began = since.Elapsed)
            {
                await SendAsync(put, cancel);
                if (began >= PeerOptions.WarmUp)
                    own.Add(since.Elapsed - began);
            }

            return own;
        }));
        return PeerSample.Of([.. latencies.SelectMany(own => own)], since.Elapsed - PeerOptions.WarmUp);
    }

    public Task PutAsync(string key, int bytes, CancellationToken cancel) => SendAsync(PutOf(key, bytes), cancel);

    public void Dispose() => _http.Dispose();

    /// <summary>A PutRequest in gRPC's frame.</summary>
    private static byte[] PutOf(string key, int bytes)
    {
        using var message = new MemoryStream();
        message.Write(new byte[5]);
        using (var fields = new CodedOutputStream(message, leaveOpen: true))
        {
            fields.WriteTag(1, WireFormat.WireType.LengthDelimited);
            fields.WriteString(key);
            fields.WriteTag(2, WireFormat.WireType.LengthDelimited);
            fields.WriteBytes(ByteString.CopyFrom(new byte[bytes]));
        }

        var framed = message.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), framed.Length - 5);
        return framed;
    }

    private async Task SendAsync(byte[] put, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{leaderUrl}/etcdserverpb.KV/Put")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(put) { Headers = { ContentType = new("application/grpc") } },
        };
        using var response = await _http.SendAsync(request, cancel);
        if (!response.TrailingHeaders.TryGetValues("grpc-status", out var status) || status.Single() != "0")
            throw new TrialException($"etcd has refused a put: {response}");
    }
}
