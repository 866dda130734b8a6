using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Checkpoint.Redis;

/// <summary>A script that compiles.</summary>
/// <param name="Hash">What EVALSHA calls it.</param>
/// <param name="Source">As sandbox.lua expects it.</param>
internal sealed partial record Script(string Hash, byte[] Source)
{
    public const int MaxBytes = 256 * 1024;

    /// <summary>
    /// Lua 5.4 would turn <c>'k' .. 10/2</c> into "k5.0". So each concatenation gets an operand that converts as 5.1 does.
    /// </summary>
    public static Script Of(byte[] text)
    {
        var source = Tokens().Replace(text.Text(), token => token.ValueSpan is ".." ? " .. __join .. " : token.Value);
        return new(HashOf(text), Encoding.Latin1.GetBytes($"local __join = ...; {source}"));
    }

    [SuppressMessage("Security", "CA5350", Justification = "The protocol names scripts by SHA-1. Each user has a cache of their own.")]
    public static string HashOf(byte[] text) => Convert.ToHexStringLower(SHA1.HashData(text));

    /// <summary>Long strings and comments, line comments, quoted strings, and the two operators that are made of dots.</summary>
    [GeneratedRegex("""(?:--)?\[(=*)\[.*?\]\1\]|--[^\r\n]*|"(?>\\.|[^"\\]+)*"|'(?>\\.|[^'\\]+)*'|\.\.\.?""", RegexOptions.Singleline)]
    private static partial Regex Tokens();
}

/// <param name="Seed">Of <c>math.random</c>.</param>
internal sealed record ScriptInput(byte[][] Keys, byte[][] Arguments, int Seed, ScriptUsage Usage);

/// <summary>What the scripts of one command or EXEC have used together.</summary>
internal sealed class ScriptUsage
{
    public long? BeganAt { get; set; }

    public double Instructions { get; set; }

    public long ReplyBytes { get; set; }
}
