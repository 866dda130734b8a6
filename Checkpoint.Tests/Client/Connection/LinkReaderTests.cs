using System.Net.Sockets;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;
using Xunit;

namespace Checkpoint.Tests.Client;

/// <summary>Answers come in a row until a thread of the pool has read one. What follows then is the test's.</summary>
public sealed class LinkReaderTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly SocketPair _sockets = new();
    private ulong _received;

    public void Dispose() => _sockets.Dispose();

    [Fact(DisplayName = "The host ends the connection while the pool reads: the link's thread comes to the end of the stream")]
    public async Task End() => Assert.Equal(await ReadAllAsync(_ => _sockets.Far.Shutdown(SocketShutdown.Send)), _received);

    [Fact(DisplayName = "The host sends what is no message while the pool reads: the link's thread gets the exception")]
    public async Task Garbage() =>
        await Assert.ThrowsAsync<WireFormatException>(() => ReadAllAsync(last => _sockets.Far.Send([.. FrameOf([255, 255, 255]), .. AnswerOf(last + 1)])));

    [Fact(DisplayName = "Three answers come at once while the pool reads: all are taken, in their order")]
    public async Task Several() => Assert.Equal(
        await ReadAllAsync(last =>
        {
            _sockets.Far.Send([.. AnswerOf(last + 1), .. AnswerOf(last + 2), .. AnswerOf(last + 3)]);
            _sockets.Far.Shutdown(SocketShutdown.Send);
        }) + 3,
        _received);

    [Fact(DisplayName = "A continuation on the thread that read waits for another answer: the link's thread reads it")]
    public async Task Blocks() => Assert.Equal(
        await ReadAllAsync(last => _sockets.Far.Send(AnswerOf(last + 1)), continuation: last =>
        {
            SpinWait.SpinUntil(() => Volatile.Read(ref _received) > last, Patience * 2);
            _sockets.Far.Shutdown(SocketShutdown.Send);
        }) + 1,
        _received);

    [Fact(DisplayName = "The host ends the connection within an answer while the pool reads: the link's thread gets the exception")]
    public async Task Cut_off() => await Assert.ThrowsAsync<WireFormatException>(() => ReadAllAsync(last =>
    {
        _sockets.Far.Send(AnswerOf(last + 1)[..^1]);
        _sockets.Far.Shutdown(SocketShutdown.Send);
    }));

    private static byte[] AnswerOf(ulong id) => FrameOf(SessionCodec.Encode(new SessionProtocol.Answer(id, AisStatus.Ok)));

    private static byte[] FrameOf(byte[] message)
    {
        var header = new byte[GatewayFrame.HeaderBytes];
        GatewayFrame.WriteHeader(header, FrameType.Message, message.Length);
        return [.. header, .. message];
    }

    /// <param name="then">Runs when the pool has read its first answer, and still has the turn.</param>
    /// <param name="continuation">Of that answer.</param>
    /// <returns>The id of that answer.</returns>
    private async Task<ulong> ReadAllAsync(Action<ulong> then, Action<ulong>? continuation = null)
    {
        var lent = 0UL;
        var reader = new LinkReader(_sockets.Near, new FrameReader(new NetworkStream(_sockets.Near), 1 << 20), BusyPoll.WindowMax, message =>
        {
            var id = ((SessionProtocol.Answer)message).Id;
            Assert.Equal(id, Interlocked.Increment(ref _received));
            if (lent != 0)
                return ReadingTurnTests.HeldCall(() => { });
            if (!Thread.CurrentThread.IsThreadPoolThread)
            {
                _sockets.Far.Send(AnswerOf(id + 1)); // At once, so that answers come in a row however busy the pool is.
                return ReadingTurnTests.HeldCall(() => { });
            }

            lent = id;
            then(id);
            return ReadingTurnTests.HeldCall(() => continuation?.Invoke(id));
        });
        _sockets.Far.Send(AnswerOf(1));
        await Task.Factory.StartNew(reader.ReadAll, TaskCreationOptions.LongRunning).WaitAsync(Patience);
        return lent;
    }
}
