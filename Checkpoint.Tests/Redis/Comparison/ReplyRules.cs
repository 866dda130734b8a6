using System.Globalization;
using System.Text.RegularExpressions;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Decides whether a reply is that of Redis. Replies must be equal, except for what Redis leaves open and what REDIS-COMMANDS.md lists.</summary>
/// <param name="isOld">The oracle is Redis 7.0, and not 7.2.</param>
internal sealed partial class ReplyRules(bool isOld)
{
    /// <summary>What Redis 7.0 lacks, or answers differently from 7.2.</summary>
    public bool Admits(string[] command) => !isOld || command switch
    {
        ["ZRANK" or "ZREVRANK", _, _, _, ..] or ["CLIENT", "SETINFO", ..] => false,
        ["LPOS", ..] => !command.Zip(command.Skip(1)).Contains(("RANK", "-9223372036854775808")),
        ["WAIT" or "XREAD" or "XREADGROUP", ..] when command.Contains($"{long.MaxValue}") => false,
        ["XGROUP", "CREATECONSUMER", ..] or ["XINFO", "CONSUMERS", ..] or ["XSETID", ..] => false,
        ["XREAD" or "XREADGROUP", ..] => command.SkipWhile(word => word != "STREAMS").Count() % 2 == 1,
        [['B', 'L' or 'R' or 'Z', ..], ..] => !command.Contains("1e16"),
        _ when CommandScript.CommandsOf(command) is { } inner => !inner.Exists(one => one[0] is ['B', 'L' or 'R' or 'Z', ..]),
        ["EVAL", var script, ..] => !script.Contains("'echo'", StringComparison.Ordinal),
        _ => true,
    };

    public bool AreSame(string[] command, RespValue ours, RespValue theirs)
    {
        if (ours.Kind != theirs.Kind || ours.IsNil != theirs.IsNil)
            return false;
        if (ours.IsNil || ours.Kind == '-' || ours.Text == "QUEUED")
            return ours.Text == theirs.Text || (command[0] == "EVAL" && ours.Text == theirs.Text.Replace("ERR user_script:1: ", "ERR "));
        if (CommandScript.CommandsOf(command) is { } inner)
            return AreSame(inner, ours, theirs);
        return command switch
        {
            ["SMEMBERS" or "SUNION" or "SINTER" or "SDIFF" or "SPOP" or "HKEYS" or "HVALS" or "KEYS", ..] or ["PUBSUB", "CHANNELS", ..] =>
                Sorted(ours, width: 1).SequenceEqual(Sorted(theirs, width: 1)),
            ["XINFO" or "XPENDING", ..] => AreSameInfo(ours, theirs, hasIdleTimes: command is ["XPENDING", _, _, _, ..]),
            ["GET", ['h', 'l', 'l', ..]] when IsCounter(ours) && IsCounter(theirs) => RegistersOf(ours) == RegistersOf(theirs),
            ["HGETALL", ..] => Sorted(ours, width: 2).SequenceEqual(Sorted(theirs, width: 2)),
            ["TTL" or "PTTL" or "EXPIRETIME" or "PEXPIRETIME", ..] => AreSameTime(ours.Number, theirs.Number, command[0][0] == 'P' ? 1000 : 1),

            // Their content is random, or depends on the server. RedisPair checks that of choices and scans in steps of their own.
            ["SRANDMEMBER" or "HRANDFIELD" or "ZRANDMEMBER" or "RANDOMKEY" or "TIME" or "HELLO" or "ROLE", ..]
                or ["SCAN" or "HSCAN" or "SSCAN" or "ZSCAN", ..] => ours.Items?.Count == theirs.Items?.Count,
            ["INFO" or "MEMORY" or "COMMAND" or "SLOWLOG" or "WAIT", ..] or ["CLIENT", "ID" or "INFO" or "LIST"] => true,
            [['Z', ..] or ['B', 'Z', ..], ..] => AreEqual(ours, theirs, AreSameScore),
            ["EVAL", var script, ..] when script.Contains("'echo'", StringComparison.Ordinal) => AreEqual(ours, theirs, AreSameScore),
            ["EVAL", ..] => AreEqual(ours, theirs, (our, their) => SignOfZero().Replace(our, "") == SignOfZero().Replace(their, "")),
            _ => AreEqual(ours, theirs, string.Equals),
        };
    }

    /// <summary>For the reply to EXEC, or to a script that returns the replies of its commands.</summary>
    public bool AreSame(List<string[]> commands, RespValue ours, RespValue theirs) =>
        ours.Items?.Count == theirs.Items?.Count && commands.Zip(ours.Items!, theirs.Items!).All(one => AreSame(one.First, one.Second, one.Third));

    /// <summary>Redis 7.0 has another error for a stream that is gone.</summary>
    public bool AreSameEndOfWait(RespValue ours, RespValue theirs) =>
        $"{ours}" == $"{theirs}" || (isOld && ours.Kind == '-' && theirs.Kind == '-');

    /// <summary>For ZSCAN, in which Redis prints the scores of a large set in another format than elsewhere.</summary>
    public static bool AreSameNumber(string ours, string theirs) => ours == theirs || (NumberOf(ours) is { } number && number == NumberOf(theirs));

    public static bool IsCounter(RespValue value) => value.Text.Length >= 16 && value.Text.StartsWith("HYLL", StringComparison.Ordinal);

    /// <summary>The cached count of a HyperLogLog differs, and so may the cuts in a run of equal registers.</summary>
    public static string RegistersOf(RespValue counter) => counter.Text[4] == 0
        ? counter.Text.Remove(8, 8)
        : SparseCode().Replace(counter.Text[16..], code => code.Value[0] < 0x80 ? code.Value : new((char)(code.Value[0] & ~3), 1 + (code.Value[0] & 3)));

    [GeneratedRegex("[@-\u007f]?.", RegexOptions.Singleline)]
    private static partial Regex SparseCode();

    /// <summary>Times differ a little. Redis 7.0 creates a consumer only when it gets an entry, and miscounts the lag after a trim.</summary>
    private bool AreSameInfo(RespValue ours, RespValue theirs, bool hasIdleTimes)
    {
        if (ours.Kind != theirs.Kind || ours.Items is not { } left || theirs.Items is not { } right)
            return $"{ours}" == $"{theirs}" || (ours.Kind == ':' && ours.Number > 1e12 && AreSameTime(ours.Number, theirs.Number, 1000));
        return left.Count == right.Count && left.Index().All(item => right[Math.Max(0, item.Index - 1)].Text switch
        {
            "radix-tree-keys" or "radix-tree-nodes" => true,
            "consumers" or "entries-read" or "lag" when isOld => true,
            var name when name is "idle" or "inactive" || (hasIdleTimes && item is { Index: 2, Item.Kind: ':' }) =>
                AreSameTime(item.Item.Number + 1, right[item.Index].Number + 1, 1000),
            _ => AreSameInfo(item.Item, right[item.Index], hasIdleTimes),
        });
    }

    /// <summary>Redis may print a sign before 0, and a digit more than a number needs. Before 7.2 it always prints 17 digits.</summary>
    private bool AreSameScore(string ours, string theirs)
    {
        var mayDiffer = isOld || theirs == "-0" || theirs.Count(char.IsAsciiDigit) >= 16;
        return mayDiffer ? AreSameNumber(ours, theirs) : ours == theirs;
    }

    /// <summary>Lua 5.1 keeps one constant for 0 and -0, so the sign depends on which of them comes first in a function.</summary>
    [GeneratedRegex(@"-(?=0(?!\.0*[1-9]))")]
    private static partial Regex SignOfZero();

    private static double? NumberOf(string text) => double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>The two servers have computed it at different moments.</summary>
    private static bool AreSameTime(long ours, long theirs, int perSecond) =>
        ours == theirs || (ours > 0 && theirs > 0 && Math.Abs(ours - theirs) < 60 * perSecond);

    private static bool AreEqual(RespValue ours, RespValue theirs, Func<string, string, bool> areSameText) => (ours.Items, theirs.Items) switch
    {
        _ when ours.Kind != theirs.Kind => false,
        (null, null) => areSameText(ours.Text, theirs.Text),
        ({ } left, { } right) => left.Count == right.Count && left.Zip(right, (our, their) => AreEqual(our, their, areSameText)).All(same => same),
        _ => false,
    };

    private static IEnumerable<string> Sorted(RespValue list, int width) =>
        list.Items!.Chunk(width).Select(entry => string.Join('=', entry.AsEnumerable())).Order(StringComparer.Ordinal);
}
