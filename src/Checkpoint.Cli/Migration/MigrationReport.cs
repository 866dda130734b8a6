using System.Text;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Migration;

/// <summary>What a migration has done and found.</summary>
internal sealed class MigrationReport(CheckpointName? name)
{
    public const string StaleAdvice = "name its master. If that is lost and this is the last copy, add --allow-stale-replica";
    public const string EmptyAdvice = "check the address and the database's number. If the source is empty on purpose, add --allow-empty";

    private const string EvictionAdvice = "give the database enough memory. Only if any of its keys may be lost, make it a cache with "
        + "'checkpoint users limit FILE NAME SIZE --cache', which evicts the keys that were written longest ago, "
        + "also those that never expire";

    public bool IsToRedis { get; init; }

    /// <summary>Nothing is copied, and the report says what would be.</summary>
    public bool IsCheck { get; init; }

    public bool IgnoresMissingCommands { get; init; }

    public bool AllowsOtherKeys { get; init; }

    public bool AllowsEmpty { get; init; }

    public bool AllowsStaleReplica { get; init; }

    /// <summary>Set if the source is a replica that has lost its master during the copy.</summary>
    public string? StaleReplica { get; set; }

    /// <inheritdoc cref="RedisSource.FindMissingCommands"/>
    public List<(string Name, long Calls)>? MissingCommands { get; set; } = [];

    public HashSet<SectionId> Copied { get; } = [];

    public long Bytes { get; set; }

    /// <summary>The reason for each key.</summary>
    public OrderedDictionary<string, string> NotCopied { get; } = [];

    /// <summary>How each key differs between Redis and the checkpoint after the copy.</summary>
    public OrderedDictionary<string, string> Differences { get; } = [];

    /// <summary>How many keys of the target neither are in the source nor were copied.</summary>
    public long OtherKeys { get; set; }

    /// <summary>The first few of <see cref="OtherKeys"/>.</summary>
    public List<string> SomeOtherKeys { get; } = [];

    /// <inheritdoc cref="RedisSource.CountEvictedKeys"/>
    public long? EvictedKeys { get; set; }

    /// <inheritdoc cref="RedisSource.EvictionPolicy"/>
    public string? EvictionPolicy { get; set; }

    /// <inheritdoc cref="RedisSource.OtherDatabases"/>
    public List<string>? OtherDatabases { get; set; }

    public List<string> Notes { get; } = [];

    /// <summary>Every key of the source is in the target. A key that was evicted before the copy reached it is on neither side.</summary>
    public bool IsComplete => NotCopied.Count == 0 && Differences.Count == 0 && EvictedKeys is not > 0 && !Objections.Any();

    /// <summary>A check that cannot see the commands has not shown that the application fits.</summary>
    public bool HasAllCommands => IgnoresMissingCommands || MissingCommands is [] || (MissingCommands is null && !IsCheck);

    private string OtherKeysText =>
        $"{(IsToRedis ? "Redis" : $"{name}")} also has {OtherKeys} keys that {(IsToRedis ? $"{name}" : "Redis")} does not have, such as "
        + string.Join(", ", SomeOtherKeys.Select(EscapedText.Quoted));

    private string EvictionText =>
        $"Redis evicts keys when it is full (maxmemory-policy {ByteText.Of(Encoding.UTF8.GetBytes(EvictionPolicy!))}), "
        + "but a database of Checkpoint refuses writes instead, unless it is a cache";

    /// <summary>Why the target may be wrong although each key was copied, or why an application may not fit.</summary>
    private IEnumerable<(string What, string Next)> Objections
    {
        get
        {
            if (OtherKeys > 0 && !AllowsOtherKeys)
                yield return (OtherKeysText, "if they are the application's, they would bring back done jobs and ended sessions: copy into "
                    + $"{(IsToRedis ? "an empty database" : "a new checkpoint")} instead. If they are to stay, add --allow-other-keys");
            if (StaleReplica is not null)
                yield return (StaleReplica, StaleAdvice);
            if (EvictionPolicy is not null && IsCheck)
                yield return (EvictionText, EvictionAdvice);
            if (Copied.Count + NotCopied.Count == 0 && !AllowsEmpty)
                yield return ($"{(IsToRedis ? $"{name}" : "Redis")} has no keys", EmptyAdvice);
        }
    }

    private IEnumerable<string> AllNotes
    {
        get
        {
            foreach (var note in Notes)
                yield return note;
            if (OtherDatabases is null)
                yield return "Redis refuses INFO, so it is unknown whether it has other databases, or evicts keys";
            if (EvictionPolicy is not null && !IsCheck)
                yield return $"{EvictionText}: {EvictionAdvice}";
            if (MissingCommands is null)
                yield return "Redis refuses INFO commandstats, so it is unknown whether its clients use a command that Checkpoint lacks";
            foreach (var number in IsToRedis ? [] : OtherDatabases ?? [])
                yield return $"Redis also has keys in database {number}, which needs a run and a checkpoint of its own";
            if (OtherKeys > 0 && AllowsOtherKeys)
                yield return OtherKeysText;
        }
    }

    public void WriteText(Terminal terminal)
    {
        foreach (var (key, reason) in NotCopied)
            terminal.Error.WriteLine($"checkpoint: {(IsCheck ? "cannot be" : "not")} copied: {EscapedText.Quoted(key)}: {reason}");
        foreach (var (key, reason) in Differences)
            terminal.Error.WriteLine($"checkpoint: differs: {EscapedText.Quoted(key)}: {reason}");
        if (Differences.Count > 0)
            terminal.Error.WriteLine(
                $"  next: stop the writers of both sides. If {(IsToRedis ? $"{name}" : "Redis")} has the values that you want, run this again with --overwrite");
        if (EvictedKeys > 0)
            terminal.Error.WriteLine($"checkpoint: Redis has evicted {EvictedKeys} keys during the copy, so keys may be missing "
                + (IsToRedis ? "in any of its databases" : "on both sides"));
        foreach (var (what, next) in Objections)
            terminal.Error.WriteLine($"checkpoint: {what}\n  next: {next}");
        WriteMissingCommands(terminal);
        foreach (var note in AllNotes)
            terminal.Error.WriteLine($"checkpoint: note: {note}");
        var differences = Differences.Count == 0 ? "" : $"; {Differences.Count} differ";
        var missing = MissingCommands is { Count: > 0 } ? $"; {MissingCommands.Count} commands missing" : "";
        terminal.Out.WriteLine(IsCheck
            ? $"{Copied.Count} keys can be copied, {SizeText.Of(Bytes)}; {NotCopied.Count} cannot{missing}"
            : $"{name}: {Copied.Count} keys copied{(IsToRedis ? " to Redis" : "")}, {SizeText.Of(Bytes)}; "
                + $"{NotCopied.Count} not copied{differences}{missing}");
    }

    public MigrationJson ToJson() => new(
        SafCkpt: name?.ToString(),
        Keys: Copied.Count,
        Bytes: Bytes,
        NotCopied: ToJson(NotCopied),
        Differences: ToJson(Differences),
        Evicted: EvictedKeys,
        OtherDatabases: OtherDatabases ?? [],
        Notes: AllNotes.Concat(Objections.Select(objection => objection.What)),
        MissingCommands: (MissingCommands ?? []).Select(command => command.Name));

    private static IEnumerable<KeyProblemJson> ToJson(OrderedDictionary<string, string> reasons) =>
        reasons.Select(pair => new KeyProblemJson(pair.Key, pair.Value));

    private void WriteMissingCommands(Terminal terminal)
    {
        foreach (var (command, calls) in MissingCommands ?? [])
        {
            var words = ByteText.Of(Encoding.UTF8.GetBytes(command.Replace('|', ' ').ToUpperInvariant()));
            terminal.Error.WriteLine($"checkpoint: missing command: {words}, which Redis has run {calls} times");
        }

        if (!HasAllCommands && MissingCommands is not null)
            terminal.Error.WriteLine("  next: keep the applications that need these on Redis. The counts are of all its databases since its "
                + "start, so add --ignore-missing-commands if this database's clients need none of them");
    }
}

internal sealed record MigrationJson(
    string? SafCkpt,
    int Keys,
    long Bytes,
    IEnumerable<KeyProblemJson> NotCopied,
    IEnumerable<KeyProblemJson> Differences,
    long? Evicted,
    IEnumerable<string> OtherDatabases,
    IEnumerable<string> Notes,
    IEnumerable<string> MissingCommands);

internal sealed record KeyProblemJson(string Key, string Reason);
