using System.Text;
using Checkpoint.Trials.Peers;
using Google.Protobuf;
using static Checkpoint.Trials.Peers.EtcdCalls;

namespace Checkpoint.Trials.Followers;

/// <summary>A watch and one range request at the leader of etcd. The field numbers are those of its rpc.proto.</summary>
internal sealed class FollowedEtcd(string leaderUrl, DelayProxy proxy, int writers) : IFollowedService, IDisposable
{
    /// <summary>The default limit of etcd.</summary>
    private const int PutsPerTransaction = 128;

    private static readonly byte[] AllKeys = MessageOf((1, "a"u8.ToArray()), (2, "z"u8.ToArray()));

    private readonly EtcdCalls[] _writers = [.. Enumerable.Range(0, writers).Select(_ => new EtcdCalls(leaderUrl))];
    private readonly EtcdCalls _follower = new($"http://{proxy.Address}");

    public string Name => "etcd";

    public async Task FillAsync(int sections, CancellationToken cancel)
    {
        foreach (var chunk in Enumerable.Range(0, sections).Chunk(PutsPerTransaction))
        {
            var puts = chunk.Select(section => (2, MessageOf((2, PutOf(section, NumberedSections.ContentOf(section))))));
            await _writers[0].CallAsync("KV/Txn", MessageOf(puts), cancel);
        }
    }

    public Task WriteAsync(int writer, int section, byte[] content, CancellationToken cancel) =>
        _writers[writer].CallAsync("KV/Put", PutOf(section, content), cancel);

    public Task PingAsync(CancellationToken cancel) => _follower.CallAsync("Maintenance/Status", [], cancel);

    public async Task FollowAsync(NumberCopy copy, CancellationToken cancel)
    {
        // The first answer confirms the watch.
        await using var watch = _follower.StreamAsync("Watch/Watch", MessageOf((1, AllKeys)), cancel).GetAsyncEnumerator(cancel);
        await watch.MoveNextAsync();
        foreach (var pair in ValuesOf(await _follower.CallAsync("KV/Range", AllKeys, cancel), 2))
            Take(copy, pair);
        while (await watch.MoveNextAsync())
        {
            foreach (var pair in ValuesOf(watch.Current, 11).SelectMany(change => ValuesOf(change, 2)))
                Take(copy, pair);
        }
    }

    public void Dispose()
    {
        foreach (var calls in _writers.Append(_follower))
            calls.Dispose();
    }

    private static byte[] PutOf(int section, byte[] content) =>
        MessageOf((1, Encoding.UTF8.GetBytes(NumberedSections.IdOf(section))), (2, content));

    private static void Take(NumberCopy copy, ByteString pair) => copy.Take(NumberCopy.NumberOf(ValuesOf(pair, 5).First().Span));
}
