using System.Security.Cryptography;
using System.Text;
using Checkpoint.Protocol;

namespace Checkpoint.Caching;

/// <summary>
/// Which section an entry is. A key of 1 to 63 bytes is its section's id, which an operator can read; any other key has its SHA-256 in 64 hexadecimal digits
/// as id, so the two never meet. Ids of more than 64 bytes would not be shown to programs of the host's machine, and each read would ask the host.
/// </summary>
internal static class CacheKey
{
    public const int SectionMaxBytes = CacheFormat.IdMaxBytes;

    /// <summary>Strict: two keys that differ only in half characters would be one otherwise.</summary>
    private static readonly UTF8Encoding Encoding = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="ArgumentException">It is null, or half of a surrogate pair is missing.</exception>
    public static SectionId SectionOf(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var bytes = Encoding.GetBytes(key);
        return new SectionId(bytes.Length is > 0 and < SectionMaxBytes ? bytes : Encoding.GetBytes(Convert.ToHexStringLower(SHA256.HashData(bytes))));
    }
}
