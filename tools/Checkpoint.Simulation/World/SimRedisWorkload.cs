using Checkpoint.Protocol;

namespace Checkpoint.Simulation;

/// <summary>Draws the commands of <see cref="SimRedis"/>. Each value that they write is a number that no other command has.</summary>
internal sealed class SimRedisWorkload(SimWorld world)
{
    private const string Stream = "x";
    private const string Jobs = "y";

    private static readonly string[] Counters = ["n0", "n1"];
    private static readonly string[] Registers = ["k0", "k1", "k2", "k3", "k4", "k5"];
    private static readonly string[] Lists = ["q0", "q1"];

    private long _lastValue;

    public static string[] Strings { get; } = [.. Counters, .. Registers];

    /// <summary>The id that a consumer has got last.</summary>
    public string LastDelivered { get; set; } = "0-0";

    private static string[] Keys { get; } = [.. Strings, .. Lists, Stream];

    private SimRandom Random => world.Random;

    /// <summary>One command that does not block, or those of a transaction.</summary>
    /// <param name="mayPush">Long pipelines would fill the lists, so that nobody had to wait.</param>
    public string[] NextLines(bool mayPush)
    {
        if (mayPush && Random.Chance(0.2))
            return NextOfGroup();
        return Random.Chance(0.85) ? [NextCommand(mayPush)] : NextTransaction(mayPush);
    }

    /// <summary>In a transaction, a blocking command only looks once.</summary>
    public string[] NextTransaction(bool mayPush) =>
        [NextCommand(mayPush), Random.Chance(0.2) ? NextWait() : NextCommand(mayPush), NextCommand(mayPush)];

    public string NextWatched() => Random.Chance(0.5) ? Jobs : Random.Pick(Random.Chance(0.6) ? Lists : Keys);

    public string NextWait()
    {
        var isEndless = Random.Chance(0.5);
        var seconds = isEndless ? "0" : "0.1";
        var first = Random.Below(2);
        return Random.Below(100) switch
        {
            < 20 => $"xreadgroup group g c{first} count 1 block {(isEndless ? 0 : 100)} streams {Jobs} >",
            < 40 => $"blpop {Lists[first]} {seconds}",
            < 55 => $"blpop {Lists[first]} {Lists[1 - first]} {seconds}",
            >= 75 => $"xread block {(isEndless ? 0 : 100)} streams {Stream} {world.Wall / SimProfile.Millisecond}-0",
            _ => $"blmove {Lists[first]} {Lists[1 - first]} left right {seconds}",
        };
    }

    /// <summary>The claim drops the pending entries that were trimmed, which keeps the key within the size of a simulated section.</summary>
    private string[] NextOfGroup()
    {
        _lastValue++;
        return Random.Below(100) switch
        {
            < 50 => [$"xgroup create {Jobs} g 0 mkstream", $"xadd {Jobs} maxlen 4 * f {_lastValue}", $"xautoclaim {Jobs} g c0 0 0 justid"],
            < 80 => [$"xack {Jobs} g {LastDelivered}"],
            _ => [$"xreadgroup group g c{Random.Below(2)} streams {Jobs} 0"],
        };
    }

    private string NextCommand(bool mayPush) => Random.Chance(0.35) ? NextRead() : NextWrite(mayPush);

    private string NextRead() => Random.Below(100) switch
    {
        >= 85 => $"xrange {Stream} - +",
        >= 70 => $"lrange {Random.Pick(Lists)} 0 -1",
        >= 60 => $"pexpiretime {Random.Pick(Keys)}",
        _ => $"get {Random.Pick(Strings)}",
    };

    private string NextWrite(bool mayPush)
    {
        _lastValue++;
        return Random.Below(100) switch
        {
            < 20 when mayPush => $"rpush {Random.Pick(Lists)} {_lastValue}",
            < 50 => $"set {Random.Pick(Registers)} {_lastValue}",
            < 65 => $"incr {Random.Pick(Counters)}",
            < 77 => $"xadd {Stream} maxlen 4 * f {_lastValue}",
            < 85 => $"set {Random.Pick(Registers)} {_lastValue} px {NextLifetime()}",
            < 90 => $"set {Random.Pick(Registers)} {_lastValue} px {NextLifetime()} nx",
            < 97 => $"pexpire {Random.Pick(Keys)} {NextLifetime()}",
            _ => $"persist {Random.Pick(Keys)}",
        };
    }

    /// <summary>Milliseconds. A short one can end while its commit is in flight.</summary>
    private long NextLifetime() => Random.Between(1, Random.Chance(0.3) ? 5 : 200);
}
