using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Checkpoint.Transport.Links;

namespace Checkpoint.Redis;

/// <summary>Reads one client's socket. An idle one has a small buffer and no thread.</summary>
internal sealed class Connection : IDisposable
{
    private const int SmallBufferBytes = 2 * 1024;
    private const int LargeBufferBytes = 64 * 1024;
    private const int RequestMaxBeforeLogin = 8 * 1024;

    /// <summary>A client whose input never runs out gives its thread to others after this many reads.</summary>
    private const int ReadsPerTurn = 16;

    private static readonly TimeSpan DiscardTime = TimeSpan.FromSeconds(2);

    private readonly RedisServer _server;
    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly Client _client;
    private readonly RequestParser _parser = new() { MaxBytes = RequestMaxBeforeLogin };
    private readonly long _openedAt;
    private long _heldBytes;
    private long _reads;
    private volatile bool _isReading;
    private volatile bool _awaitsRest;
    private (long Progress, long At) _moved;

    public Connection(RedisServer server, Socket socket, long id)
    {
        (_server, _socket, _openedAt) = (server, socket, server.Host.Clock.GetTimestamp());
        _moved = (0, _openedAt);
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 300);
        var plain = new NetworkStream(socket, ownsSocket: true);
        _stream = server.Tls is null ? plain : new SslStream(plain);
        _client =
            new(server, new(_stream, server.Buffers, server.Options.UnreadMaxBytes), id, ((IPEndPoint)socket.RemoteEndPoint!).Address);
    }

    /// <param name="stop">Ends the reading. Commands that have begun are still answered.</param>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            if (_stream is SslStream tls)
                await tls.AuthenticateAsServerAsync(_server.Tls!.Current.ForAnyClient(), stop);
            await ReadAsync(stop);
            await _client.Pipeline.DrainAsync();
            _client.Sender.Flush();
            await _client.Sender.Sent;
        }
        catch (Exception limit) when (limit is DropException or System.Security.Authentication.AuthenticationException)
        {
            Drop(limit.GetBaseException().Message);
        }
        catch (Exception ended) when (ThreadSocket.Ends(ended))
        {
            // The client has gone, or the server has closed the socket.
        }
        finally
        {
            _server.Buffers.Change(_heldBytes, 0);
            await _stream.DisposeAsync();
        }
    }

    /// <summary>Ends a connection that keeps memory or a place without using it. Called by the server's timer.</summary>
    public void Check(long now)
    {
        var (clock, timeout) = (_server.Host.Clock, _server.Options.Timeout);
        var progress = Volatile.Read(ref _reads) + _client.Sender.ChunksSent;
        if (progress != _moved.Progress || (!_awaitsRest && _client.Sender.Sent.IsCompleted))
            _moved = (progress, now);
        if (_client.Account is null && clock.GetElapsedTime(_openedAt, now) > timeout)
            Drop("it has not logged in within checkpoint.redis.timeout");
        else if (clock.GetElapsedTime(_moved.At, now) > timeout)
            Drop("it has left a request unfinished or a reply unread for checkpoint.redis.timeout");
        else if (_client.Account is { IsRevoked: true } && _isReading)
            Dispose();
    }

    public void Publish(string channel, string message)
    {
        if (_client.Subscriptions.IsEmpty)
            return;
        try
        {
            _client.Sender.Write(_client.Subscriptions.MessagesOf(channel, message));
            _client.Sender.Flush();
        }
        catch (DropException limit)
        {
            Drop(limit.Message);
        }
    }

    public void Dispose() => _socket.Dispose();

    private void Drop(string why)
    {
        _server.OnDropped(why);
        Dispose();
    }

    private async Task ReadAsync(CancellationToken stop)
    {
        var small = new byte[SmallBufferBytes];
        try
        {
            for (var buffer = small; !_client.IsClosing;)
            {
                Hold(_parser.Bytes + _client.Multi.Bytes);
                (_isReading, _awaitsRest) = (true, _parser.Bytes > 0 || _heldBytes > BufferBudget.FreeBytes);
                var count = await _stream.ReadAsync(buffer, stop);
                (_isReading, _awaitsRest, _reads) = (false, false, _reads + 1);
                if (count == 0)
                    return;
                await ExecuteAsync(buffer.AsMemory(0, count));
                var hasMore = (count == buffer.Length || _parser.Bytes > 0) && _client.Account is not null;
                buffer = !hasMore ? small : buffer == small ? GC.AllocateUninitializedArray<byte>(LargeBufferBytes) : buffer;
                if (_reads % ReadsPerTurn == 0)
                    await Task.Yield();
            }
        }
        catch (WireFormatException wrong)
        {
            _server.Counters.Add(RedisCount.Dropped);
            _client.Pipeline.Add(new Reply.Error($"ERR Protocol error: {wrong.Message}"));
            await _client.Pipeline.DrainAsync();
            _client.Sender.Flush();
            await DiscardInputAsync(small);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The caller sends what is left.
        }
    }

    /// <summary>A client that is still sending would get a reset instead of the error.</summary>
    private async Task DiscardInputAsync(byte[] buffer)
    {
        await _client.Sender.Sent;
        _socket.Shutdown(SocketShutdown.Send);
        using var late = new CancellationTokenSource(DiscardTime, _server.Host.Clock);
        while (await _socket.ReceiveAsync(buffer, late.Token) > 0)
            await Task.Yield();
    }

    private async ValueTask ExecuteAsync(ReadOnlyMemory<byte> input)
    {
        _client.ArrivedAt = _server.Host.Clock.GetTimestamp();
        while (!_client.IsClosing && _parser.Next(ref input) is { } request)
        {
            await _client.ExecuteAsync(request);
            if (_client.Account is not null)
                _parser.MaxBytes = _server.Options.RequestMaxBytes;
            else if (!_client.Sender.Sent.IsCompleted)
                throw new DropException("it neither logs in nor reads its replies");
        }

        await _client.Pipeline.DrainAsync();
        _client.Sender.Flush();
    }

    private void Hold(long bytes)
    {
        var hasRoom = _server.Buffers.Change(_heldBytes, bytes);
        _heldBytes = bytes;
        if (!hasRoom)
            throw new DropException($"{_server.Buffers}");
    }
}
