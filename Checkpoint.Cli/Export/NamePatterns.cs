using System.IO.Enumeration;
using System.Text;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Export;

/// <summary>The NAME arguments of <c>export</c>. None means every checkpoint.</summary>
internal sealed class NamePatterns(string[] patterns)
{
    public bool Match(CheckpointName name) => patterns.Length == 0 || patterns.Any(pattern => Matches(pattern, name));

    /// <exception cref="CliFailure">A pattern matches none of the names.</exception>
    public void RequireEachIn(IEnumerable<CheckpointName> names)
    {
        if (patterns.Where(pattern => !names.Any(name => Matches(pattern, name))).ToList() is [_, ..] unmatched)
            throw CliFailure.Refused(AisStatus.NotExist, $"no checkpoint is called {string.Join(" or ", unmatched)}");
    }

    /// <summary>Byte by byte, as names are.</summary>
    private static bool Matches(string pattern, CheckpointName name) => FileSystemName.MatchesSimpleExpression(
        Encoding.Latin1.GetString(EscapedText.ToBytes(pattern)).Replace(@"\", @"\\"), Encoding.Latin1.GetString(name.Bytes.Span), ignoreCase: false);
}
