using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Checkpoint.Transport.Links;

namespace Checkpoint.Redis;

/// <summary>Reads one client's socket, mostly on the event loop. An idle one has a small buffer and no thread.</summary>
internal sealed class Connection : IDisposable
{
    private const int SmallBufferBytes = 2 * 1024;
    private const int LargeBufferBytes = 64 * 1024;
    private const int RequestMaxBeforeLogin = 8 * 1024;
    private const int CommandsPerClockRead = 4;

    /// <summary>While others wait for buffers, a connection may hold some for this long without progress.</summary>
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(3);

    /// <summary>For the last replies and the end of TLS, once the server has decided to close.</summary>
    private static readonly TimeSpan ClosingTime = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan DiscardTime = TimeSpan.FromSeconds(2);

    private readonly RedisServer _server;
    private readonly Socket _socket;
    private readonly LoopStream _plain;
    private readonly Stream _stream;
    private readonly Client _client;
    private readonly CommandSource _source;
    private readonly Blocker _blocker;
    private readonly ReadAhead _input;
    private readonly CancellationTokenSource _endOfReading = new();
    private readonly RequestParser _parser = new() { MaxBytes = RequestMaxBeforeLogin };
    private long _turnBeganAt;
    private long _reads;
    private volatile bool _isReading;
    private volatile bool _awaitsRest;
    private bool _hasEndedOutput;
    private (long Progress, long At) _moved;
    private long? _closingSince;

    public Connection(RedisServer server, Socket socket, long id)
    {
        _server = server;
        _socket = socket;
        OpenedAt = server.Host.Clock.GetTimestamp();
        Buffers = new(server.Buffers);
        _moved = (0, OpenedAt);
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 300);
        LocalAddress = (IPEndPoint)socket.LocalEndPoint!;
        _blocker = new(OnBlocking);
        _plain = new(socket, server.Host, _blocker.Close) { UsesPool = true }; // The handshake of TLS takes long.
        _stream = server.Tls is null ? _plain : new SslStream(_plain);
        _input = new(_stream, _blocker.Close);
        _source = new(server.Host.Clock, Buffers, () => TcpState.Of(socket).HasEnded);
        var sender = new ReplySender(_stream, Buffers, server.Options.UnreadMaxBytes);
        _client = new(server, sender, _source, id, (IPEndPoint)socket.RemoteEndPoint!) { Subscriber = new(sender, Buffers, Drop), Blocker = _blocker };
    }

    public Client Client => _client;

    public BufferShare Buffers { get; }

    public IPEndPoint LocalAddress { get; }

    /// <summary>A timestamp of the host's clock.</summary>
    public long OpenedAt { get; }

    private bool IsTurnOver => _server.Host.Clock.GetElapsedTime(_turnBeganAt) > LoopLimits.TurnTime;

    private bool NeedsRoom => Buffers.IsOverBudget || _client.Sender.IsFull;

    /// <param name="stop">Ends the reading. Commands that have begun are still answered.</param>
    public async Task RunAsync(CancellationToken stop)
    {
        using var stopping = stop.Register(_endOfReading.Cancel);
        using var unblocking = _endOfReading.Token.Register(_blocker.Close);
        try
        {
            if (_stream is SslStream tls)
                await tls.AuthenticateAsServerAsync(_server.Tls!.Current.ForAnyClient(), _endOfReading.Token);
            await ReadAsync(_endOfReading.Token);
            await _client.Pipeline.DrainAsync();
            _client.Sender.Flush();
            await EndOutputAsync();
        }
        catch (Exception limit) when (limit is DropException or System.Security.Authentication.AuthenticationException)
        {
            _server.OnDropped(_client.Whose, limit.GetBaseException().Message);
        }
        catch (Exception ended) when (ThreadSocket.Ends(ended))
        {
            // The client has gone, or the server has closed the socket.
        }
        finally
        {
            await LoopLimits.LeaveLoop();
            Buffers.Close();
            _client.Login.Release();
            await _stream.DisposeAsync();
        }
    }

    /// <summary>Ends a connection that keeps memory or a place without using it. Called by the server's timer.</summary>
    public void Check(long now)
    {
        var (clock, timeout) = (_server.Host.Clock, _server.Options.Timeout);
        if (_closingSince is { } since)
        {
            if (clock.GetElapsedTime(since, now) >= ClosingTime)
                Dispose(); // A reply is missing, so TLS rightly reports this end as a truncation.
            return;
        }

        var hasUnsent = !_client.Sender.Sent.IsCompleted;
        var progress = Volatile.Read(ref _reads) + _client.Sender.ChunksSent + (hasUnsent ? TcpState.Of(_socket).BytesAcknowledged : 0);
        var holdsRequests = _awaitsRest || (_blocker.IsBlocked && Buffers.RequestBytes > BufferBudget.FreeBytes);
        if (progress != _moved.Progress || (!holdsRequests && !hasUnsent))
            _moved = (progress, now);
        var stalledFor = clock.GetElapsedTime(_moved.At, now);
        if (_client.Account is null && clock.GetElapsedTime(_client.Login.AnonymousSince, now) > timeout)
            Drop("it has not logged in within checkpoint.redis.timeout");
        else if (stalledFor > timeout)
            Drop("it has left a request unfinished or a reply unread for checkpoint.redis.timeout");
        else if (stalledFor >= StallTime && _client.Sender.IsFull)
            Drop(_client.Sender.WhyFull);
        else if (stalledFor >= StallTime && Buffers.Bytes > BufferBudget.FreeBytes && _server.Buffers.HasWaiters)
            Drop($"it has left a request unfinished or a reply unread for {StallTime.TotalSeconds} s, "
                + $"while others wait for the buffers ({_server.Buffers})");
        else if (_client.Login.IsRevoked && (_isReading || _blocker.IsBlocked))
            Close();
    }

    /// <summary>Reads no more, and ends soon, with the replies that are ready by then.</summary>
    public void Close()
    {
        _closingSince ??= _server.Host.Clock.GetTimestamp();
        _blocker.Close();
        _ = _endOfReading.CancelAsync(); // The caller's thread must not run the rest of the connection.
    }

    public void Publish(string channel, string message)
    {
        if (!_client.Subscriber.IsEmpty)
            _client.Subscriber.Notify(channel, message);
    }

    public void Dispose()
    {
        _plain.Dispose();
        Buffers.Close();
    }

    private void OnBlocking()
    {
        if (_stream is SslStream)
            _input.Begin(_endOfReading.Token);
    }

    private void Drop(string why)
    {
        _server.OnDropped(_client.Whose, why);
        if (_client.Sender.Sent.IsCompleted)
            Close();
        else
            Dispose(); // Its unread replies hold memory.
    }

    /// <summary>Without close_notify, OpenSSL reports an attack instead of the end of the connection.</summary>
    private async Task EndOutputAsync()
    {
        await _client.Sender.Sent;
        if (_hasEndedOutput)
            return;
        _hasEndedOutput = true;
        if (_stream is SslStream tls)
            await tls.ShutdownAsync().WaitAsync(ClosingTime, _server.Host.Clock);
        _socket.Shutdown(SocketShutdown.Send);
    }

    private async Task ReadAsync(CancellationToken stop)
    {
        var small = new byte[SmallBufferBytes];
        try
        {
            for (var buffer = small; !_client.IsClosing;)
            {
                Buffers.SetRequests(_parser.Bytes + _client.Multi.Bytes);
                if (NeedsRoom)
                    await WaitForRoomAsync(stop);
                _isReading = true;
                _awaitsRest = _parser.Bytes > 0 || Buffers.RequestBytes > BufferBudget.FreeBytes;
                _plain.UsesPool = Buffers.RequestBytes > LoopLimits.BytesMax;
                var count = await FlushAndReadAsync(buffer, stop);
                _turnBeganAt = _server.Host.Clock.GetTimestamp();
                _isReading = false;
                _awaitsRest = false;
                _reads++;
                if (count == 0)
                    return;
                await ExecuteAsync(buffer.AsMemory(0, count), stop);

                // A large read could take far more than a connection may always hold, before it is counted.
                var hasRoom = !_server.Buffers.IsFull || Buffers.RequestBytes > BufferBudget.FreeBytes;
                var hasMore = (count == buffer.Length || _parser.Bytes > 0) && _client.Account is not null && hasRoom;
                buffer = !hasMore ? small : buffer == small ? GC.AllocateUninitializedArray<byte>(LargeBufferBytes) : buffer;
            }
        }
        catch (WireFormatException wrong)
        {
            await EndWithAsync(new($"ERR Protocol error: {wrong.Message}"), small);
        }
        catch (ReplyException tooLarge)
        {
            _client.Statistics.OnError([_parser.Command ?? []], tooLarge.Reply);
            await EndWithAsync(tooLarge.Reply, small);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The caller sends what is left.
        }
    }

    private async Task NextTurnAsync()
    {
        await _plain.NextTurn();
        _turnBeganAt = _server.Host.Clock.GetTimestamp();
    }

    private async Task WaitForRoomAsync(CancellationToken stop)
    {
        await _client.Pipeline.DrainAsync();
        _client.Sender.Flush();
        if (_client.Sender.IsFull)
            await _client.Sender.Sent.WaitAsync(stop);
        await Buffers.WaitAsync(stop);
        stop.ThrowIfCancellationRequested();
    }

    private ValueTask<int> FlushAndReadAsync(byte[] buffer, CancellationToken stop)
    {
        if (!_source.IsAfterTryAgain)
        {
            _client.Sender.Flush();
            return _input.ReadAsync(buffer, stop);
        }

        // Input that is there before the client has its replies belongs to the same pipeline.
        var hasInput = _parser.Bytes > 0 || _socket.Available > 0;
        var reading = _input.ReadAsync(buffer, stop);
        var hasDecryptedInput = _stream is SslStream && reading.IsCompleted;
        if (!hasInput && !hasDecryptedInput)
            _source.OnPipelineEnded();
        _client.Sender.Flush();
        return reading;
    }

    /// <summary>It discards the input for a while, because a client that is still sending would get a reset instead of the error.</summary>
    private async Task EndWithAsync(Reply.Error error, byte[] buffer)
    {
        _server.Counters.Add(RedisCount.Dropped);
        _client.Pipeline.Add(error);
        await _client.Pipeline.DrainAsync();
        _client.Sender.Flush();
        await EndOutputAsync();
        using var late = new CancellationTokenSource(DiscardTime, _server.Host.Clock);
        int count;
        do
            count = await _plain.ReadAsync(buffer, late.Token);
        while (count > 0);
    }

    private async ValueTask ExecuteAsync(ReadOnlyMemory<byte> input, CancellationToken stop)
    {
        _client.ArrivedAt = TimeOfArrival();
        for (var count = 1; !_client.IsClosing && _parser.Next(ref input) is { } request; count++)
        {
            await CommandDispatch.ExecuteAsync(_client, request);
            _parser.MaxBytes = _client.Account is null ? RequestMaxBeforeLogin : _server.Options.RequestMaxBytes;

            // A connection that has been reset may still have to read its last messages.
            if (_client.Login is { Account: null, HasLoggedIn: false } && !_client.Sender.Sent.IsCompleted)
                throw new DropException("it neither logs in nor reads its replies");
            if (input.IsEmpty)
                break;
            if (NeedsRoom)
                await WaitForRoomAsync(stop);
            if (count % CommandsPerClockRead == 0 && IsTurnOver)
                await NextTurnAsync();
        }

        await _client.Pipeline.DrainAsync();

        // Commands in the socket have waited behind these, so they are dropped with them.
        _source.Check(_client.ArrivedAt);
    }

    /// <summary>Input waits in the socket while this process hangs. Only the kernel knows for how long, and asking it takes time.</summary>
    private long TimeOfArrival()
    {
        var clock = _server.Host.Clock;
        var now = _turnBeganAt;
        if (_reads > 1 && clock.GetElapsedTime(_client.ArrivedAt, now) <= CommandSource.AbandonedAfter)
            return now;
        var arrivedAt = now - (long)(TcpState.Of(_socket).Silence.TotalSeconds * clock.TimestampFrequency);

        // The time behind a blocking command does not count.
        return _reads > 1 ? Math.Max(arrivedAt, _client.ArrivedAt) : arrivedAt;
    }
}
