using System.Text;

namespace Checkpoint.Transport.Tls;

/// <summary>Reads files whose meaning is all in ASCII: PEM, secrets and tokens.</summary>
internal static class AsciiText
{
    /// <summary>Drops what byte order marks, UTF-16 and UTF-32 add, and with it all other characters.</summary>
    public static string Of(byte[] content) => Encoding.ASCII.GetString(Array.FindAll(content, sign => sign is > 0 and < 0x80));
}
