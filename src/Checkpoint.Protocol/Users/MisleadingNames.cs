using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Checkpoint.Protocol;

/// <summary>Finds checkpoint names in rights that are valid, and probably not what their author meant.</summary>
internal static partial class MisleadingNames
{
    /// <returns>The mistake and its remedy, as words that follow the right; null if there is none.</returns>
    public static string? MistakeIn(RedisGrant grant)
    {
        var name = grant.Name;
        foreach (var character in name.EnumerateRunes())
        {
            if (IsUnreadable(character))
                return $"has the character U+{character.Value:X4} in its checkpoint's name, as pasted text may. Type the right again";
        }

        if (grant.IsAmbiguous)
            return $"is one right, to a checkpoint named '{name}'. Spaces separate several rights";
        if (QuoteAtEnd().IsMatch(name))
            return "has a quotation mark in its checkpoint's name. Rights are not quoted";
        if (name is [' ', ..] or [.., ' ' or ';'])
            return "has a space or semicolon at an end of its checkpoint's name";
        return null;
    }

    /// <summary>It is invisible, looks like a space, or stands for bytes that were not UTF-8.</summary>
    private static bool IsUnreadable(Rune character) =>
        (Rune.IsWhiteSpace(character) && character.Value != ' ')
        || Rune.GetUnicodeCategory(character) == UnicodeCategory.Format
        || character == Rune.ReplacementChar;

    [GeneratedRegex("""\A["'`\p{Pi}\p{Pf}\u201a\u201e]|["'`\p{Pi}\p{Pf}]\z""")]
    private static partial Regex QuoteAtEnd();
}
