using System.Globalization;

namespace Checkpoint.Redis;

/// <summary>
/// What one user has set as notify-keyspace-events. It travels between hosts as a <see cref="Redis.Topic"/>, and the newest one counts.
/// </summary>
/// <param name="Flags">As CONFIG GET shows them.</param>
/// <param name="Version">The time of the CONFIG SET, or more if that is not above the last version.</param>
internal sealed record EventSetting(string User, string Flags, long Version)
{
    /// <summary>A user without a setting gets all events.</summary>
    public const string DefaultFlags = "AKE";

    /// <summary>The classes of events for which the flag A stands, in the order in which Redis shows them.</summary>
    private const string Classes = "g$lshzxetd";

    /// <summary>No user can have this database, because a right has no spaces.</summary>
    public static readonly CheckpointName Database = new("keyspace event flags");

    public Topic Topic => new(Database, new(string.Create(CultureInfo.InvariantCulture, $"{Version} {Flags} {User}"), IsPattern: false));

    /// <param name="name">That of a <see cref="Topic"/>.</param>
    public static EventSetting Of(string name)
    {
        var parts = name.Split(' ', 3);
        return new(parts[2], parts[1], long.Parse(parts[0], CultureInfo.InvariantCulture));
    }

    /// <returns>The flags as Redis shows them, or null if one is not supported.</returns>
    public static string? TryNormalize(string flags)
    {
        if (!flags.All((DefaultFlags + Classes).Contains))
            return null;
        var classes = flags.Contains('A') || Classes.All(flags.Contains) ? "A" : string.Concat(Classes.Where(flags.Contains));
        return classes + string.Concat("KE".Where(flags.Contains));
    }

    /// <summary>Two hosts can choose the same version, and all hosts must then pick the same setting.</summary>
    public bool IsNewerThan(EventSetting other) =>
        Version == other.Version ? string.CompareOrdinal(Flags, other.Flags) > 0 : Version > other.Version;

    public bool Admits(KeyEvent sent) => Flags.Contains(sent.ChannelFlag) && (Flags.Contains('A') || Flags.Contains(sent.ClassFlag));
}
