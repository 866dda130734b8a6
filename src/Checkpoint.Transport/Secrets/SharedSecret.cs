using System.Security.Cryptography;

namespace Checkpoint.Transport.Secrets;

/// <summary>
/// What proves that a process belongs here: 32 random bytes that are never sent. Each connection asks for a proof of it, by challenge and
/// answer (<see cref="SecretHandshake"/>).
/// </summary>
internal sealed class SharedSecret
{
    /// <summary>Its length.</summary>
    public const int Bytes = 32;

    /// <summary>Everybody's: where TLS alone says who belongs here, proving it still tells the roles.</summary>
    internal static readonly SharedSecret Known = new(new byte[Bytes]);

    private readonly byte[] _key;

    /// <exception cref="ArgumentException">Not <see cref="Bytes"/> bytes.</exception>
    public SharedSecret(ReadOnlySpan<byte> key)
    {
        if (key.Length != Bytes)
            throw new ArgumentException($"a secret has {Bytes} bytes, not {key.Length}", nameof(key));
        _key = key.ToArray();
    }

    /// <summary>A key for the live page alone. A link that carries it does not let anyone join the cluster.</summary>
    public byte[] PageKey() => Prove("K live page"u8);

    /// <summary>What only who knows the secret can say about that text.</summary>
    internal byte[] Prove(ReadOnlySpan<byte> text) => HMACSHA256.HashData(_key, text);

    /// <summary>Takes the same time whatever is wrong.</summary>
    internal bool IsProof(ReadOnlySpan<byte> proof, ReadOnlySpan<byte> text) => CryptographicOperations.FixedTimeEquals(proof, Prove(text));
}
