using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Tests.Transport;

public sealed class SecretTests : IDisposable
{
    private const int Port = 4711;

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-secret-").FullName;

    private string File => Path.Combine(_directory, "secret");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "Who know the same secret learn each other's role, and then the stream is theirs")]
    public async Task Same_secret()
    {
        using var pair = await StreamsAsync();
        var secret = Secret(1);

        var roles = await Task.WhenAll(
            SecretHandshake.AsClientAsync(pair.Left, secret, Role.Client, Port, default),
            SecretHandshake.AsServerAsync(pair.Right, secret, Role.Host, Port, default));

        Assert.Equal([Role.Host, Role.Client], roles.Select(side => side.Peer));
        await pair.Left.WriteAsync(new byte[] { 7 });
        Assert.Equal(7, pair.Right.ReadByte());
    }

    [Fact(DisplayName = "Who knows another secret is not admitted, and is not told more than that; neither side is left waiting")]
    public async Task Another_secret()
    {
        using var pair = await StreamsAsync();
        var accepting = SecretHandshake.AsServerAsync(pair.Right, Secret(2), Role.Host, Port, default);

        var refused = await Assert.ThrowsAnyAsync<AuthenticationException>(
            () => SecretHandshake.AsClientAsync(pair.Left, Secret(1), Role.Client, Port, default));
        await pair.Left.DisposeAsync();

        Assert.Equal("the other side has another secret", refused.Message);
        var broken = await Assert.ThrowsAnyAsync<AuthenticationException>(() => accepting);
        Assert.Equal("the other side has another secret", broken.Message);
    }

    [Fact(DisplayName = "Through another port the two go on in a tunnel, which who is in between cannot read")]
    public async Task Passed_on()
    {
        using var pair = await StreamsAsync();

        var sides = await Task.WhenAll(
            SecretHandshake.AsClientAsync(pair.Left, Secret(1), Role.Client, Port + 1, default),
            SecretHandshake.AsServerAsync(pair.Right, Secret(1), Role.Host, Port, default));

        Assert.All(sides, side => Assert.True(side.Stream is SslStream { IsEncrypted: true }));
        await sides[0].Stream.WriteAsync(new byte[] { 7 });
        Assert.Equal(7, sides[1].Stream.ReadByte());
    }

    [Fact(DisplayName = "A host behind a forwarded port that breaks off the handshake is not only blamed on the secret")]
    public async Task Closed_before_tunnel()
    {
        using var pair = await StreamsAsync();
        var connecting = SecretHandshake.AsClientAsync(pair.Left, Secret(1), Role.Client, Port, default);
        byte[] wrongProof = [.. "CKPT"u8, 1, (byte)Role.Host, .. new byte[64]];

        await pair.Right.WriteAsync(wrongProof);
        await pair.Right.ReadExactlyAsync(new byte[38 + 32]);
        await pair.Right.DisposeAsync();

        Assert.Matches("another secret, or .* busy host", (await Assert.ThrowsAnyAsync<AuthenticationException>(() => connecting)).Message);
    }

    [Fact(DisplayName = "Who is in between and opens the tunnel is found out, although it passes every proof on")]
    public async Task Opened_tunnel()
    {
        using var near = await StreamsAsync();
        using var far = await StreamsAsync();
        var connecting = SecretHandshake.AsClientAsync(near.Left, Secret(1), Role.Client, Port + 1, default);
        var accepting = SecretHandshake.AsServerAsync(far.Right, Secret(1), Role.Host, Port, default);
        var own = Inputs.Issued.Root();

        await PassRoundAsync(near.Right, far.Left);
        await using var toClient = new SslStream(near.Right);
        await toClient.AuthenticateAsServerAsync(own.Certificate.CopyWithPrivateKey(own.Key));
        await PassRoundAsync(toClient, (await Tunnel.AsClientAsync(far.Left, default)).Tunnel);

        await Assert.ThrowsAnyAsync<AuthenticationException>(() => connecting);
        await Assert.ThrowsAnyAsync<AuthenticationException>(() => accepting);
    }

    [Fact(DisplayName = "A proof that was recorded is good for no other connection")]
    public async Task Replay()
    {
        using var near = await StreamsAsync();
        using var far = await StreamsAsync();
        using var later = await StreamsAsync();
        _ = SecretHandshake.AsClientAsync(near.Left, Secret(1), Role.Client, Port, default);
        var first = SecretHandshake.AsServerAsync(far.Right, Secret(1), Role.Host, Port, default);
        var recorded = await PassRoundAsync(near.Right, far.Left);
        Assert.Equal(Role.Client, (await first).Peer);

        await later.Left.WriteAsync(recorded);

        await Assert.ThrowsAnyAsync<AuthenticationException>(
            () => SecretHandshake.AsServerAsync(later.Right, Secret(1), Role.Host, Port, default));
    }

    [Fact(DisplayName = "Sending back what came proves nothing")]
    public async Task Echo()
    {
        using var pair = await StreamsAsync();
        var connecting = SecretHandshake.AsClientAsync(pair.Left, Secret(1), Role.Client, Port, default);
        var hello = new byte[38];
        await pair.Right.ReadExactlyAsync(hello);

        await pair.Right.WriteAsync((byte[])[.. hello, .. hello[..32], .. new byte[64]]);

        await Assert.ThrowsAnyAsync<AuthenticationException>(() => connecting);
    }

    [Theory(DisplayName = "What is no hello is refused with the reason")]
    [InlineData("GET ", 1, 1, "the other side gives no proof of the secret")]
    [InlineData("CKPT", 2, 1, "the other side speaks version 2 of the handshake, this one 1")]
    [InlineData("CKPT", 1, 9, "there is no role 9")]
    public async Task No_hello(string magic, byte version, byte role, string why)
    {
        using var pair = await StreamsAsync();
        var accepting = SecretHandshake.AsServerAsync(pair.Right, Secret(1), Role.Host, Port, default);

        await pair.Left.WriteAsync((byte[])[.. System.Text.Encoding.ASCII.GetBytes(magic), version, role, .. new byte[32]]);

        Assert.Equal(why, (await Assert.ThrowsAnyAsync<AuthenticationException>(() => accepting)).Message);
    }

    [Fact(DisplayName = "Of many who need the file at once one makes it, and all have the same secret; the group may read it, nobody else")]
    public async Task File_once()
    {
        var all = await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => Task.Run(() => SecretFile.ReadOrMake(File))));

        var proofs = all.Select(secret => Convert.ToHexString(secret.Prove([1]))).Distinct();
        Assert.Single(proofs);
        Assert.Equal(["secret"], Directory.GetFiles(_directory).Select(Path.GetFileName));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead, System.IO.File.GetUnixFileMode(File));
    }

    [Theory(DisplayName = "A file without a secret, or one that others may read, is refused by name")]
    [InlineData("", UnixFileMode.UserRead | UnixFileMode.UserWrite, "holds no secret", typeof(FormatException))]
    [InlineData("abc", UnixFileMode.UserRead | UnixFileMode.UserWrite, "holds no secret", typeof(FormatException))]
    [InlineData("00112233445566778899aabbccddeeff", UnixFileMode.UserRead | UnixFileMode.UserWrite, "holds no secret", typeof(FormatException))]
    [InlineData("00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff", UnixFileMode.UserRead | UnixFileMode.OtherRead, "may be read or changed by others", typeof(IOException))]
    public async Task Bad_file(string text, UnixFileMode mode, string why, Type type)
    {
        await System.IO.File.WriteAllTextAsync(File, text);
        System.IO.File.SetUnixFileMode(File, mode);

        var fault = Assert.Throws(type, () => SecretFile.ReadOrMake(File));
        Assert.Null(fault.InnerException); // What is innermost is what people are told.

        Assert.StartsWith(File, fault.Message, StringComparison.Ordinal);
        Assert.Contains(why, fault.Message, StringComparison.Ordinal);
    }

    /// <summary>Passes on a hello, its answer and the proof.</summary>
    /// <returns>What the client has said.</returns>
    private static async Task<byte[]> PassRoundAsync(Stream client, Stream server)
    {
        var (hello, answer, proof) = (new byte[38], new byte[70], new byte[32]);
        foreach (var (from, to, words) in new[] { (client, server, hello), (server, client, answer), (client, server, proof) })
        {
            await from.ReadExactlyAsync(words);
            await to.WriteAsync(words);
        }

        return [.. hello, .. proof];
    }

    private static SharedSecret Secret(byte value) => new(Enumerable.Repeat(value, SharedSecret.Bytes).ToArray());

    private static async Task<Streams> StreamsAsync()
    {
        var (left, right) = await ConnectedPair.OfAsync();
        return new Streams(new NetworkStream(left, ownsSocket: true), new NetworkStream(right, ownsSocket: true));
    }

    private sealed record Streams(NetworkStream Left, NetworkStream Right) : IDisposable
    {
        public void Dispose()
        {
            Left.Dispose();
            Right.Dispose();
        }
    }
}
