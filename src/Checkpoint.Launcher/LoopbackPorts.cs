using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Checkpoint.Launcher;

/// <summary>
/// Ports for servers that bind them later, or again after a restart. They lie below Linux's ephemeral range, from which any other socket
/// could get them meanwhile. A process hands them out in turn, from blocks that it has claimed, so that no other one hands them out too.
/// </summary>
/// <param name="next">The first port to try. It begins a block.</param>
public sealed class LoopbackPorts(int next) : IDisposable
{
    public const int BlockSize = 64;

    private const int First = 10_240;
    private const int End = 32_768;

    /// <summary>A process that needs many ports must leave some blocks to the others, so it gives up its oldest.</summary>
    private const int ClaimsMax = 32;

    private static readonly LoopbackPorts OfProcess = new(First + (BlockSize * RandomNumberGenerator.GetInt32((End - First) / BlockSize)));

    private readonly Queue<Socket> _claims = [];
    private readonly Lock _gate = new();

    /// <summary>Distinct ports that are free at this moment.</summary>
    public static int[] Free(int count) => OfProcess.Take(count);

    /// <inheritdoc cref="Free"/>
    public int[] Take(int count)
    {
        List<int> ports = [];
        lock (_gate)
        {
            for (var tries = 0; ports.Count < count && tries < End - First; tries++)
                if (NextClaimed() is { } port && IsFree(port))
                    ports.Add(port);
        }

        return ports.Count == count ? [.. ports] : throw new IOException($"Fewer than {count} loopback ports from {First} on are free.");
    }

    public void Dispose()
    {
        while (_claims.TryDequeue(out var claim))
            claim.Dispose();
    }

    private static bool IsFree(int port)
    {
        // A "checkpoint serve" beside the caller chooses its ports here, and binds them later too.
        if (port is >= 14_711 and < 15_000)
            return false;
        using var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }

    /// <returns>Null if a block was skipped, because another process has it.</returns>
    private int? NextClaimed()
    {
        var port = next < End ? next : First;
        var isOwn = port % BlockSize != 0 || TryClaim(port);
        next = port + (isOwn ? 1 : BlockSize);
        return isOwn ? port : null;
    }

    /// <summary>The name of an abstract socket belongs to the network namespace, as ports do, and ends with its process.</summary>
    private bool TryClaim(int block)
    {
        var claim = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            claim.Bind(new UnixDomainSocketEndPoint($"\0checkpoint-ports-{block}"));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            claim.Dispose();
            return false;
        }

        _claims.Enqueue(claim);
        if (_claims.Count > ClaimsMax)
            _claims.Dequeue().Dispose();
        return true;
    }
}
