using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using Google.Protobuf;

namespace Checkpoint.Trials.Peers;

/// <summary>Three members of etcd on loopback, and puts over gRPC, its native protocol.</summary>
public sealed class EtcdServers : IAsyncDisposable
{
    private const int Members = 3;

    private readonly List<Process> _processes = [];
    private readonly int[] _ports = [.. LoopbackPorts.Free(2 * Members)];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _leader;

    /// <exception cref="TrialException">They elect no leader in time.</exception>
    public async Task StartAsync(string program, string directory, CancellationToken cancel)
    {
        Directory.CreateDirectory(directory);
        var cluster = string.Join(',', Enumerable.Range(0, Members).Select(member => $"m{member}={UrlOf(Members + member)}"));
        for (var member = 0; member < Members; member++)
            _processes.Add(Process.Start(
                program,
                [
                    "--name", $"m{member}", "--data-dir", Path.Combine(directory, $"m{member}"), "--logger", "zap", "--log-outputs", Path.Combine(directory, $"m{member}.log"),
                    "--listen-client-urls", UrlOf(member), "--advertise-client-urls", UrlOf(member), "--listen-peer-urls", UrlOf(Members + member),
                    "--initial-advertise-peer-urls", UrlOf(Members + member), "--initial-cluster", cluster,
                ]));
        for (var since = Stopwatch.StartNew(); !await LeadsAsync(cancel); _leader = (_leader + 1) % Members)
        {
            if (since.Elapsed > TimeSpan.FromSeconds(30))
                throw new TrialException($"etcd has no leader; its logs are in {directory}");
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancel);
        }
    }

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

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (var process in _processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }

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

    private string UrlOf(int index) => FormattableString.Invariant($"http://127.0.0.1:{_ports[index]}");

    private async Task<bool> LeadsAsync(CancellationToken cancel)
    {
        try
        {
            return (await _http.GetStringAsync(new Uri($"{UrlOf(_leader)}/metrics"), cancel)).Contains("\netcd_server_is_leader 1", StringComparison.Ordinal);
        }
        catch (HttpRequestException)
        {
            return false; // It does not listen yet.
        }
    }

    private async Task SendAsync(byte[] put, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{UrlOf(_leader)}/etcdserverpb.KV/Put")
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
