using System.Text.RegularExpressions;

namespace Checkpoint.Actors.Store;

/// <summary>
/// Finds a name pattern that is written in another syntax. It would match nothing, and leave its checkpoints at another level.
/// </summary>
internal static partial class PatternMistakes
{
    private const string Literal = @"If the name has that character, write \\ before it";

    /// <returns>What is wrong and how to write it; null for a sound pattern.</returns>
    public static string? Of(string pattern)
    {
        var plain = Escaped().Replace(pattern, "x");
        if (OtherSyntax().Match(plain) is { Success: true } syntax)
            return $"but '{syntax.Value}' has no special meaning: only * matches any text, and ? one character. {Literal}";
        if (Separator().Match(plain) is { Success: true } separator)
            return $"but '{separator.Value}' does not separate patterns: quote each one, as [\"orders\", \"ledger\"]. {Literal}";
        return plain.StartsWith('\'') ? $"whose single quotes are a part of it: use only double quotes. {Literal}" : null;
    }

    [GeneratedRegex(@"\\[^A-Za-z0-9]")]
    private static partial Regex Escaped();

    /// <summary>Regular expressions, and the sets of a shell. The dot of "orders.*" or "*.*" is taken for a part of the name.</summary>
    [GeneratedRegex(@"^\^|\$$|\||\\.?|\.\+|(?<![\p{L}\p{N}*?}])\.\*|\[.*\]|\{.*,.*\}")]
    private static partial Regex OtherSyntax();

    /// <summary>A comma also joins the parts of a distinguished name, as in "safCkpt=orders,safApp=shop" and "orders,*".</summary>
    [GeneratedRegex(@";|,(?=safCkpt=)|,(?!saf|[\w*?]+=|\*(?:,|$))")]
    private static partial Regex Separator();
}
