using System.Buffers.Binary;
using System.Net.Sockets;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;
using Xunit;

namespace Checkpoint.Tests.Client;

public sealed class FrameOutboxTests : IDisposable
{
    private const int Threads = 6;
    private const int MessagesEach = 400;

    private readonly SocketPair _sockets = new();

    public void Dispose() => _sockets.Dispose();

    [Fact(DisplayName = "Small and large messages of many threads arrive whole, each thread's in its order, and nothing is left lying")]
    public async Task Many_threads()
    {
        var outbox = new FrameOutbox(_sockets.Near, new NetworkStream(_sockets.Near));
        var writers = Enumerable.Range(0, Threads).Select(thread => Task.Factory.StartNew(
            () =>
            {
                var random = new Random(thread);
                for (var number = 0; number < MessagesEach; number++)
                {
                    outbox.Add(new SessionProtocol.ChangeCredit(1, 1), Write(thread, number, random.Next(20) == 0 ? random.Next(500_000) : random.Next(300)));
                    outbox.Flush();
                }
            },
            TaskCreationOptions.LongRunning)).ToArray();

        var next = new int[Threads];
        var reader = new FrameReader(new NetworkStream(_sockets.Far), 1 << 30);
        using var over = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        for (var left = Threads * MessagesEach; left > 0; left--)
        {
            var request = Assert.IsType<SessionProtocol.Request>((await reader.ReadAsync(over.Token))!.Value.Message);
            var element = ((ContentOp.Write)((SessionProtocol.Change)request.Command).Op).Elements[0];
            var thread = BinaryPrimitives.ReadInt32LittleEndian(element.Data.Span);
            Assert.Equal(next[thread]++, element.Offset);
            Assert.True(element.Data.Span[sizeof(int)..].IndexOfAnyExcept((byte)element.Offset) < 0, "bytes of another message");
        }

        await Task.WhenAll(writers);
    }

    [Fact(DisplayName = "Who adds and flushes waits for no host that takes nothing, and a heartbeat goes before what waits")]
    public async Task Deaf_host()
    {
        var outbox = new FrameOutbox(_sockets.Near, new NetworkStream(_sockets.Near));
        for (var number = 0; number < 20; number++)
        {
            outbox.Add(new SessionProtocol.ChangeCredit(1, 1), Write(0, number, 1_000_000));
            outbox.Flush(); // Returns: else this test does not end.
        }

        outbox.Add(new SessionProtocol.Heartbeat(7, false), default);
        outbox.Flush();

        var reader = new FrameReader(new NetworkStream(_sockets.Far), 1 << 30);
        using var over = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        List<SessionProtocol.IMessage> heard = [];
        while (heard.Count < 21)
            heard.Add((await reader.ReadAsync(over.Token))!.Value.Message!);
        Assert.InRange(heard.FindIndex(message => message is SessionProtocol.Heartbeat { Number: 7 }), 0, 1);
    }

    /// <summary>A write whose offset is its number, and whose data begins with its thread.</summary>
    private static ReadOnlyMemory<byte> Write(int thread, int number, int bytes)
    {
        var data = new byte[sizeof(int) + bytes];
        data.AsSpan().Fill((byte)number);
        BinaryPrimitives.WriteInt32LittleEndian(data, thread);
        return SessionCodec.EncodeUnstamped(new SessionProtocol.Change(1, new ContentOp.Write([new WriteElement(default, number, data)])));
    }
}
