using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Checkpoint.Redis;

/// <summary>A script that compiles.</summary>
/// <param name="Hash">What EVALSHA calls it.</param>
/// <param name="Source">As sandbox.lua expects it. The environment is an argument, so the compiled script keeps nothing of a run.</param>
internal sealed record Script(string Hash, byte[] Source)
{
    public const int MaxBytes = 256 * 1024;

    /// <param name="translated">From <see cref="LuaSource"/>.</param>
    public static Script Of(string hash, byte[] translated) => new(hash, [.. "local __join, _ENV = ...; "u8, .. translated]);

    [SuppressMessage("Security", "CA5350", Justification = "The protocol names scripts by SHA-1. Each user has a cache of their own.")]
    public static string HashOf(byte[] text) => Convert.ToHexStringLower(SHA1.HashData(text));
}

/// <param name="Seed">Of <c>math.random</c>.</param>
internal sealed record ScriptInput(byte[][] Keys, byte[][] Arguments, int Seed, ScriptUsage Usage)
{
    /// <summary>Told the name of a library or function of Redis that the script has looked for in vain.</summary>
    public required Action<string> OnMissing { get; init; }
}

/// <summary>What the scripts of one command or EXEC have used together.</summary>
internal sealed class ScriptUsage
{
    /// <summary>A short string takes several times its length in a table, and scripts often make a second table of the first.</summary>
    private const int MemoryPerReplyByte = 6;

    private int _longestReply;

    public long? BeganAt { get; set; }

    public double Instructions { get; set; }

    /// <summary>The different keys of their commands.</summary>
    public int Keys { get; set; }

    /// <summary>The keys or elements that they work on, each of which raises their limits on instructions and time.</summary>
    public int Items => Math.Max(Keys, _longestReply);

    /// <summary>By which the replies that they have read raise their limit on memory.</summary>
    public long ExtraMemoryBytes { get; private set; }

    public long ReplyBytes { get; set; }

    /// <summary>Set by <see cref="ScriptRun"/>. It stays set, so that only one script of an EXEC gets its instructions back.</summary>
    public bool LimitsUnpack { get; set; }

    public void OnReply(Reply reply, long extraMemoryMaxBytes)
    {
        ExtraMemoryBytes = Math.Min(ExtraMemoryBytes + (MemoryPerReplyByte * reply.Size()), extraMemoryMaxBytes);
        if (reply is Reply.List list)
            _longestReply = Math.Max(_longestReply, list.Items.Count);
    }
}
