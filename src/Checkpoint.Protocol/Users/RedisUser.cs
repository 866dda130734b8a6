using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Checkpoint.Protocol;

/// <summary>A user's right to one checkpoint.</summary>
/// <param name="Name">The checkpoint's name as text.</param>
public sealed partial record RedisGrant(string Name, bool MayWrite)
{
    /// <summary>The checkpoint.</summary>
    public CheckpointName Checkpoint { get; } = new(Name);

    /// <summary>The name looks like a list of rights or names. A comma before an attribute, as in <c>safCkpt=a,safApp=b</c>, does not.</summary>
    public bool IsAmbiguous => ListInName().IsMatch(Name);

    /// <summary>Why the name is probably not what its author meant, as a sentence; null if it looks right.</summary>
    public string? Mistake => MisleadingNames.MistakeIn(this) is { } mistake ? $"'{this}' {mistake}" : null;

    /// <summary>Reads <c>read:NAME</c> or <c>write:NAME</c>.</summary>
    /// <exception cref="FormatException">It is neither, or the checkpoint is the service's own.</exception>
    public static RedisGrant Parse(string text)
    {
        if (text.Split(':', 2) is not [("read" or "write") and var right, var name])
            throw new FormatException("a right must be read:CHECKPOINT or write:CHECKPOINT");
        if (Encoding.UTF8.GetByteCount(name) is 0 or > CheckpointName.LengthMaxBytes || name.Any(char.IsControl))
            throw new FormatException($"a checkpoint's name must have 1 to {CheckpointName.LengthMaxBytes} bytes and no control character");
        var grant = new RedisGrant(name, right == "write");
        return grant.Checkpoint.Equals(ActiveNames.Checkpoint) || grant.Checkpoint.Equals(JournalCheckpoint.Name)
            || grant.Checkpoint.Equals(MirrorReport.Checkpoint) || grant.Checkpoint.Equals(MoveRecord.Checkpoint)
            ? throw new FormatException($"{name} belongs to the service")
            : grant;
    }

    /// <summary>What <see cref="Parse"/> reads.</summary>
    public override string ToString() => $"{(MayWrite ? "write" : "read")}:{Name}";

    [GeneratedRegex(@"[,; ](read|write):|,[^,=]*(,|\z)")]
    private static partial Regex ListInName();
}

/// <summary>One line of a <see cref="UsersFile"/>.</summary>
public sealed partial class RedisUser
{
    /// <summary>The user of a client that gives only a password.</summary>
    public const string DefaultName = "default";

    /// <summary>Of one user.</summary>
    public const int GrantsMax = 64;

    private const int Iterations = 100_000;
    private const string HashPrefix = "pbkdf2-sha256:";

    /// <exception cref="FormatException">A part is not valid.</exception>
    public RedisUser(string name, string passwordHash, IReadOnlyList<RedisGrant> grants)
    {
        if (!HostNames.IsNodeName(name))
            throw new FormatException("a user's name must be 1 to 64 characters of A-Z a-z 0-9 . _ -");
        CheckHash(passwordHash);
        if (grants.Count is 0 or > GrantsMax)
            throw new FormatException($"a user must have 1 to {GrantsMax} checkpoints");
        (Name, PasswordHash, Grants) = (name, passwordHash, grants);
    }

    /// <summary>What a client logs in with.</summary>
    public string Name { get; }

    /// <summary>From <see cref="HashOf"/>.</summary>
    public string PasswordHash { get; }

    /// <summary>A second password that works during a change, or null.</summary>
    /// <exception cref="FormatException">It is no hash.</exception>
    public string? OldPasswordHash { get; init => field = value is null ? null : CheckHash(value); }

    /// <summary>Of all passwords that work.</summary>
    public IReadOnlyList<string> PasswordHashes => OldPasswordHash is null ? [PasswordHash] : [PasswordHash, OldPasswordHash];

    /// <summary>The index of each is its database number.</summary>
    public IReadOnlyList<RedisGrant> Grants { get; }

    /// <summary>The fields, separated by spaces.</summary>
    public string Line => string.Join(' ', [Name, .. PasswordHashes, .. Grants.Select(grant => Escaped($"{grant}"))]);

    /// <exception cref="FormatException">It is no <see cref="Line"/>.</exception>
    public static RedisUser Parse(string line) => FieldsOf(line) switch
    {
        [var name, var hash, var old, .. var grants] when old.StartsWith(HashPrefix, StringComparison.Ordinal) =>
            new(name, hash, GrantsOf(grants)) { OldPasswordHash = old },
        [var name, var hash, .. var grants] => new(name, hash, GrantsOf(grants)),
        _ => throw new FormatException("a line must have a name, a password's hash and rights"),
    };

    /// <summary>128 random bits, which need no escaping in a URL.</summary>
    public static string NewPassword() => RandomNumberGenerator.GetHexString(32, lowercase: true);

    /// <summary>With a new salt.</summary>
    public static string HashOf(ReadOnlySpan<byte> password)
    {
        var salt = RandomNumberGenerator.GetBytes(16);
        var hash = Derive(password, salt, Iterations);
        return $"{HashPrefix}{Iterations}:{Convert.ToHexStringLower(salt)}:{Convert.ToHexStringLower(hash)}";
    }

    /// <summary>It is slow on purpose.</summary>
    public static bool IsHashOf(string hash, ReadOnlySpan<byte> password)
    {
        var parts = hash.Split(':');
        var derived = Derive(password, Convert.FromHexString(parts[2]), int.Parse(parts[1], CultureInfo.InvariantCulture));

        // HMAC pads its key with zeros, so the hash does not tell a password from the same one with zeros appended.
        return CryptographicOperations.FixedTimeEquals(derived, Convert.FromHexString(parts[3])) && !password.Contains((byte)0);
    }

    internal static string[] FieldsOf(string line) => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>A space or percent sign in a checkpoint's name is escaped as in a URL.</summary>
    internal static string Escaped(string field) => field.Replace("%", "%25").Replace(" ", "%20");

    private static RedisGrant[] GrantsOf(string[] fields) => [.. fields.Select(field => RedisGrant.Parse(Uri.UnescapeDataString(field)))];

    private static string CheckHash(string hash) =>
        HashFormat().IsMatch(hash) ? hash : throw new FormatException("the password is not hashed: set it with 'checkpoint users set'");

    private static byte[] Derive(ReadOnlySpan<byte> password, byte[] salt, int iterations) =>
        Rfc2898DeriveBytes.Pbkdf2(password, salt, iterations, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);

    [GeneratedRegex(@"\Apbkdf2-sha256:[1-9][0-9]{0,5}:[0-9a-f]{32}:[0-9a-f]{64}\z")]
    private static partial Regex HashFormat();
}
