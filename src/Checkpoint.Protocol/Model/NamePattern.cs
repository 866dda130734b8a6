using System.IO.Enumeration;
using System.Text;

namespace Checkpoint.Protocol;

/// <summary>A checkpoint's name in which <c>*</c> matches anything.</summary>
/// <param name="Text">One character for each byte.</param>
internal sealed record NamePattern(string Text)
{
    public static readonly NamePattern All = new("*");

    public static NamePattern Of(ReadOnlySpan<byte> bytes) => new(Encoding.Latin1.GetString(bytes));

    /// <summary>Byte by byte, as names are.</summary>
    public bool Matches(CheckpointName name) => MatchesText(Encoding.Latin1.GetString(name.Bytes.Span));

    /// <summary>Whether it matches every name that the other does.</summary>
    public bool Covers(NamePattern other) => this == other || (!Text.Contains('?', StringComparison.Ordinal) && MatchesText(other.Text));

    private bool MatchesText(string text) => FileSystemName.MatchesSimpleExpression(Text.Replace(@"\", @"\\"), text, ignoreCase: false);
}
