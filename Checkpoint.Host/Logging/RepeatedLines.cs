using System.Text.RegularExpressions;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;

namespace Checkpoint.Host.Logging;

/// <summary>
/// Bounds what repeats itself, kind by kind: the first lines of a kind at once, then their number once a minute, and once that there are no more. A kind is a
/// line's level, class, actor and text, but for numbers that stand alone. Warnings and errors are bounded, and Akka's information, not our own: a host whose peer
/// is away would write tens of lines a second otherwise. The creations and deletions of all checkpoints are one more kind. For one thread.
/// </summary>
public sealed partial class RepeatedLines(TimeProvider clock)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>Akka says the same thing from several places already.</summary>
    public const int AkkaAtOnce = 1;

    public const int OursAtOnce = 5;

    /// <summary>Lines in each minute about creations and deletions. An operator searches them, so only a flood is cut.</summary>
    public const int LifeCyclesAtOnce = 600;

    /// <summary>Above it all further kinds count as one.</summary>
    public const int KindsMax = 256;

    private const int KindCharsMax = 512;

    private static readonly string Entities = typeof(CheckpointActor).FullName!;

    private readonly Dictionary<string, Kind> _kinds = [];

    /// <returns>Whether the line is written; if not, it is counted.</returns>
    public bool Admits(LogLine line)
    {
        var isLifeCycle = line.Level == LogLevel.InfoLevel && line.Category == Entities;
        if (!isLifeCycle && line.Level < (line.IsAkkas ? LogLevel.InfoLevel : LogLevel.WarningLevel))
            return true;

        var kind = KindOf(isLifeCycle ? Entities : KeyOf(LineFormat.Text(line)), line);
        var atOnce = line.IsAkkas ? AkkaAtOnce : OursAtOnce;
        if (kind.Written < (isLifeCycle ? LifeCyclesAtOnce : atOnce))
        {
            kind.Written++;
            return true;
        }

        (kind.Held, kind.Last) = (kind.Held + 1, line);
        return false;
    }

    /// <returns>The counts whose minute is over.</returns>
    public IEnumerable<LogLine> Due()
    {
        foreach (var (key, kind) in _kinds.Where(entry => clock.GetElapsedTime(entry.Value.Since) >= Interval).ToList())
        {
            if (kind.Held > 0)
            {
                yield return Count(kind);
                kind.Begin(clock.GetTimestamp());
                if (key == Entities)
                    kind.Written = 0;
                continue;
            }

            _kinds.Remove(key);
            if (kind.HeldBefore > 0 && key != Entities)
                yield return Line(kind, $"no more like this for a minute; {kind.HeldBefore} were suppressed in all");
        }
    }

    /// <returns>The counts as they are: the log ends.</returns>
    public IEnumerable<LogLine> All() => _kinds.Values.Where(kind => kind.Held > 0).Select(Count);

    private Kind KindOf(string key, LogLine line)
    {
        if (key != Entities && !_kinds.ContainsKey(key) && _kinds.Count >= KindsMax)
            key = "";
        if (!_kinds.TryGetValue(key, out var kind))
            _kinds[key] = kind = new Kind(clock.GetTimestamp(), line);
        return kind;
    }

    private static string KeyOf(string text) => LoneNumber().Replace(text.Length > KindCharsMax ? text[..KindCharsMax] : text, "#");

    private LogLine Count(Kind kind) => Line(kind, $"{kind.Held} more like this in {clock.GetElapsedTime(kind.Since).TotalSeconds:0} s");

    private LogLine Line(Kind kind, string what) => kind.Last with { Time = clock.GetUtcNow().UtcDateTime, Remark = $" ({what})" };

    /// <summary>Not a part of a name, an address or a fraction; also the number at the end of an actor's name.</summary>
    [GeneratedRegex(@"(?<![\w.:%-])\d+(?![\w.:-])|(?<=-)\d+(?=[/:])", RegexOptions.CultureInvariant)]
    private static partial Regex LoneNumber();

    private sealed class Kind(long since, LogLine first)
    {
        public long Since { get; private set; } = since;

        public int Written { get; set; }

        public long Held { get; set; }

        public long HeldBefore { get; private set; }

        public LogLine Last { get; set; } = first;

        public void Begin(long now)
        {
            (HeldBefore, Held, Since) = (HeldBefore + Held, 0, now);
        }
    }
}
