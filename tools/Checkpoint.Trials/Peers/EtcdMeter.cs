using System.Net.Security;
using System.Text;

namespace Checkpoint.Trials.Peers;

/// <summary>Puts at the leader of an etcd over gRPC, its native protocol.</summary>
public sealed class EtcdMeter(string leaderUrl, SslClientAuthenticationOptions? tls = null) : IDisposable
{
    private readonly EtcdCalls _calls = new(leaderUrl, tls);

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

    public void Dispose() => _calls.Dispose();

    private static byte[] PutOf(string key, int bytes) => EtcdCalls.MessageOf((1, Encoding.UTF8.GetBytes(key)), (2, new byte[bytes]));

    private async Task SendAsync(byte[] put, CancellationToken cancel) => await _calls.CallAsync("KV/Put", put, cancel);
}
