using System.Text;

namespace Checkpoint.Tests.Inputs;

/// <summary>The line ends, encodings and spacing that editors and shells give a text.</summary>
public static class Editors
{
    private static readonly Dictionary<string, Func<string, byte[]>> Ways = new()
    {
        ["CRLF"] = text => Encoding.UTF8.GetBytes(text.Replace("\n", "\r\n", StringComparison.Ordinal)),
        ["CR"] = text => Encoding.UTF8.GetBytes(text.Replace('\n', '\r')),
        ["no last line end"] = text => Encoding.UTF8.GetBytes(text.TrimEnd()),
        ["indented"] = text => Encoding.UTF8.GetBytes($"\n\n\t {text.Replace("\n", " \t\n    ", StringComparison.Ordinal)}\n\n"),
        ["no-break spaces"] = text => Encoding.UTF8.GetBytes(text.Replace("\n", "\u00A0\n\u00A0", StringComparison.Ordinal)),
        ["UTF-8 with a mark"] = text => Marked(Encoding.UTF8, text),
        ["UTF-16"] = text => Marked(Encoding.Unicode, text.Replace("\n", "\r\n", StringComparison.Ordinal)),
        ["UTF-16 big-endian"] = text => Marked(Encoding.BigEndianUnicode, text),
        ["UTF-16 without a mark"] = Encoding.Unicode.GetBytes,
        ["UTF-32"] = text => Marked(Encoding.UTF32, text),
    };

    public static TheoryData<string> All => [.. Ways.Keys];

    /// <summary>The ways that give UTF-8, or name their encoding with a byte order mark.</summary>
    public static TheoryData<string> Unambiguous => [.. Ways.Keys.Except(["UTF-16 without a mark"])];

    public static byte[] Save(string way, string text) => Ways[way](text);

    private static byte[] Marked(Encoding encoding, string text) => [.. encoding.GetPreamble(), .. encoding.GetBytes(text)];
}
