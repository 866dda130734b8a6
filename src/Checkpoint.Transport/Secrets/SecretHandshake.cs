using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;

namespace Checkpoint.Transport.Secrets;

/// <summary>
/// Both sides of a connection prove to each other that they know the same secret, which itself is never sent. Before any frame:
/// <code>
///   who connects                                       who accepts
///   hello: "CKPT" | u8 version | u8 role | nonce  --&gt;
///                                                 &lt;--  hello | HMAC-SHA256(secret, "A" | port | hello | hello)
///   HMAC-SHA256(secret, "C" | port | hello | hello) --&gt;
///                                                 &lt;--  u8 1
/// </code>
/// The proofs cover both nonces (32 bytes each), so none can be used again, both roles, and the port (u16) that was connected to, so nobody
/// at another port can pass the words of the two on. They differ in their first byte, so nobody can send one back to where it came from. As frames, the first four bytes would be a length of 1.4 GB, which every reader of frames refuses.
/// Through a forwarded port the two sides see different ports. They then repeat all of it in a <see cref="Tunnel"/>, with its certificate in the port's place.
/// </summary>
internal static class SecretHandshake
{
    private const byte Version = 1;
    private const byte Admitted = 1;
    private const int HelloBytes = 4 + 1 + 1 + 32;
    private const int ProofBytes = 32;

    /// <summary>Sent in the place of a proof: the two go on in a <see cref="Tunnel"/>.</summary>
    private static readonly byte[] TunnelWanted = "prove it again, inside a tunnel."u8.ToArray();

    /// <param name="port">That was connected to.</param>
    /// <returns>The stream to go on with, and what the other side says that it is.</returns>
    /// <exception cref="AuthenticationException">It does not know the secret, or speaks something else.</exception>
    public static async Task<(Stream Stream, Role Peer)> AsClientAsync(Stream stream, SharedSecret secret, Role own, int port, CancellationToken stop)
    {
        if (await ConnectAsync(stream, secret, own, Place(port), stop).ConfigureAwait(false) is { } role)
            return (stream, role);
        try
        {
            await stream.WriteAsync(TunnelWanted, stop).ConfigureAwait(false);
            var (tunnel, certificate) = await Tunnel.AsClientAsync(stream, stop).ConfigureAwait(false);
            if (await ConnectAsync(tunnel, secret, own, certificate, stop).ConfigureAwait(false) is { } behind)
                return (tunnel, behind);
            await using (tunnel)
                await tunnel.WriteAsync(new byte[ProofBytes], stop).ConfigureAwait(false); // So that its log, too, names the cause.
        }
        catch (Exception e) when (e is IOException or SocketException or AuthenticationException)
        {
            throw new OtherSecretException(", or is behind a forwarded port and broke off the handshake, as a busy host does");
        }

        throw new OtherSecretException();
    }

    /// <inheritdoc cref="AsClientAsync"/>
    public static async Task<(Stream Stream, Role Peer)> AsServerAsync(Stream stream, SharedSecret secret, Role own, int port, CancellationToken stop)
    {
        if (await AcceptAsync(stream, secret, own, Place(port), stop).ConfigureAwait(false) is { } role)
            return (stream, role);
        var (tunnel, certificate) = await Tunnel.AsServerAsync(stream, stop).ConfigureAwait(false);
        try
        {
            return (tunnel, await AcceptAsync(tunnel, secret, own, certificate, stop).ConfigureAwait(false) ?? throw new OtherSecretException());
        }
        catch
        {
            await tunnel.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Sends a hello, proves nothing, and tells whether the other side answers with a hello of its own.</summary>
    public static async Task<bool> IsAnsweredAsync(Stream stream, CancellationToken stop)
    {
        await stream.WriteAsync(Hello(Role.Client), stop).ConfigureAwait(false);
        var answer = new byte[HelloBytes + ProofBytes];
        var count = await stream.ReadAtLeastAsync(answer, answer.Length, throwOnEndOfStream: false, stop).ConfigureAwait(false);
        return count == answer.Length && answer.AsSpan().StartsWith("CKPT"u8);
    }

    /// <param name="place">What the proofs are good for.</param>
    /// <returns>Null: the other side's proof is for another secret or another place, and this side has given none.</returns>
    private static async Task<Role?> ConnectAsync(Stream stream, SharedSecret secret, Role own, byte[] place, CancellationToken stop)
    {
        var hello = Hello(own);
        await stream.WriteAsync(hello, stop).ConfigureAwait(false);
        var answer = await ReadAsync(stream, HelloBytes + ProofBytes, stop).ConfigureAwait(false);
        var theirs = answer[..HelloBytes];
        var role = RoleOf(theirs);
        if (!secret.IsProof(answer.AsSpan(HelloBytes), Text('A', place, hello, theirs)))
            return null;
        await stream.WriteAsync(secret.Prove(Text('C', place, hello, theirs)), stop).ConfigureAwait(false);
        return (await ReadAsync(stream, 1, stop).ConfigureAwait(false))[0] == Admitted
            ? role
            : throw new AuthenticationException("the other side did not admit this one");
    }

    /// <returns>Null: the other side wants a tunnel.</returns>
    private static async Task<Role?> AcceptAsync(Stream stream, SharedSecret secret, Role own, byte[] place, CancellationToken stop)
    {
        var theirs = await ReadAsync(stream, HelloBytes, stop).ConfigureAwait(false);
        var role = RoleOf(theirs);
        var hello = Hello(own);
        await stream.WriteAsync((byte[])[.. hello, .. secret.Prove(Text('A', place, theirs, hello))], stop).ConfigureAwait(false);
        var proof = await ReadAsync(stream, ProofBytes, stop).ConfigureAwait(false);
        if (proof.AsSpan().SequenceEqual(TunnelWanted))
            return null;
        if (!secret.IsProof(proof, Text('C', place, theirs, hello)))
            throw new OtherSecretException();
        await stream.WriteAsync((byte[])[Admitted], stop).ConfigureAwait(false);
        return role;
    }

    private static byte[] Place(int port) => [(byte)port, (byte)(port >> 8)];

    private static byte[] Hello(Role role) => [.. "CKPT"u8, Version, (byte)role, .. RandomNumberGenerator.GetBytes(32)];

    private static byte[] Text(char who, byte[] place, byte[] connecting, byte[] accepting) => [(byte)who, .. place, .. connecting, .. accepting];

    private static Role RoleOf(ReadOnlySpan<byte> hello)
    {
        if (hello is [_, _, 0, 0, 0x12, _, 0x08, 0x01, ..]) // The length and the start of Akka's own first frame, an association.
        {
            throw new NoProofException(
                ". It is a .NET client without SecretFile, or a client or host of a release without secrets (docs/UPGRADING.md)");
        }

        if (!hello.StartsWith("CKPT"u8))
            throw new NoProofException();
        if (hello[4] != Version)
            throw new AuthenticationException($"the other side speaks version {hello[4]} of the handshake, this one {Version}");
        return Enum.IsDefined((Role)hello[5]) ? (Role)hello[5] : throw new AuthenticationException($"there is no role {hello[5]}");
    }

    private static async Task<byte[]> ReadAsync(Stream stream, int count, CancellationToken stop)
    {
        var bytes = new byte[count];
        try
        {
            await stream.ReadExactlyAsync(bytes, stop).ConfigureAwait(false);
        }
        catch (EndOfStreamException e)
        {
            throw new AuthenticationException(
                "the other side broke off the handshake: it refuses this side's credentials, or the network loses large packets (MTU).", e);
        }
        catch (IOException e) when (e.GetBaseException() is CryptographicException alert)
        {
            // With TLS 1.3, the refusal of a certificate comes as an alert in place of the first answer, and then the connection ends.
            throw new AuthenticationException(
                "the other side broke off the handshake: it refuses this side's credentials.", new EndOfStreamException(alert.Message));
        }

        return bytes;
    }
}
