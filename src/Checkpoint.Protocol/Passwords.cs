using System.Text.RegularExpressions;

namespace Checkpoint.Protocol;

/// <summary>Keeps passwords out of messages that repeat a setting, such as a URL or a connection string given to the wrong key.</summary>
public static partial class Passwords
{
    /// <summary>The text with stars for each password.</summary>
    public static string Hidden(string text) => InSetting().Replace(InUrl().Replace(text, "***"), "***");

    [GeneratedRegex(@"(?<=://[^/\s:]*:)\S+(?=@[^@\s]*(?:\s|$))")]
    private static partial Regex InUrl();

    /// <summary>Up to the end of the repeated value, since a password may hold any character.</summary>
    [GeneratedRegex(@"(?<=(?<![\w.\-])(?:ssl ?)?(?:password|pwd|psw) ?=).+?(?=, (?:must|is|cannot|there) |$)", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex InSetting();
}
