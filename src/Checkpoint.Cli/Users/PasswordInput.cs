using System.Globalization;
using System.Text;

namespace Checkpoint.Cli.Users;

/// <summary>Reads a password from a pipe or a file, as editors and shells write it.</summary>
internal static class PasswordInput
{
    private const int MinBytes = 12;

    /// <summary>HMAC would hash a longer one first, and that hash would be a second password.</summary>
    private const int MaxBytes = 64;

    private const int InputCharactersMax = 4096;

    /// <exception cref="CliFailure">It is no password, or it is unclear what belongs to it.</exception>
    public static async Task<byte[]> ReadAsync(Stream input, CancellationToken cancel)
    {
        // A password is bytes, which Latin-1 keeps as they are. Only a byte order mark makes it text.
        using var reader = new StreamReader(input, Encoding.Latin1, detectEncodingFromByteOrderMarks: true, leaveOpen: true);
        var buffer = new char[InputCharactersMax];
        var length = await reader.ReadBlockAsync(buffer, cancel);
        var encoding = reader.CurrentEncoding.Equals(Encoding.Latin1) ? Encoding.Latin1 : Encoding.UTF8;
        var password = encoding.GetBytes(new string(buffer, 0, length).TrimEnd('\r', '\n'));
        if (password.Contains((byte)0))
            throw new CliFailure(ExitCode.Usage, "the password has a zero byte, as UTF-16 does", "save it as UTF-8");
        if (length == buffer.Length || password.Length is < MinBytes or > MaxBytes || password.AsSpan().ContainsAny("\r\n"u8))
            throw new CliFailure(ExitCode.Usage, $"a password must be one line of {MinBytes} to {MaxBytes} bytes");

        var text = Encoding.UTF8.GetString(password);
        RefuseInvisible(text[0], "begins");
        RefuseInvisible(text[^1], "ends");
        return password;
    }

    /// <summary>Some clients would trim it and some would send it, so neither keeping it nor dropping it is safe.</summary>
    private static void RefuseInvisible(char character, string where)
    {
        if (char.IsWhiteSpace(character) || char.GetUnicodeCategory(character) is UnicodeCategory.Control or UnicodeCategory.Format)
            throw new CliFailure(
                ExitCode.Usage, $"the password {where} with a space or an invisible character (U+{(int)character:X4})", "remove it");
    }
}
