using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Configuration;

/// <summary>Reads the keys of Akka that a file may change, apart from the addresses.</summary>
internal static class AkkaRules
{
    public const string Tcp = "remote.checkpoint-tcp";

    private const string Role = "checkpoint";
    private static readonly string[] LogLevels = ["OFF", "ERROR", "WARNING", "INFO", "DEBUG"];

    /// <summary>Each checks a value, and returns it in a plain form, because Akka's parser knows fewer units than ours.</summary>
    private static readonly Dictionary<string, Func<OptionsReader, string, string>> Readers = new()
    {
        ["loglevel"] = LogLevel,
        ["stdout-loglevel"] = LogLevel,
        ["log-config-on-start"] = (reader, key) => reader.Switch(key) ? "on" : "off",
        ["cluster.roles"] = RoleList,
        ["cluster.gossip-interval"] = Duration(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(3)),
        ["cluster.leader-actions-interval"] = Duration(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(3)),

        // A smaller frame would drop the chunks that content travels in.
        [$"{Tcp}.maximum-frame-size"] = (reader, key) => $"{reader.Bytes(key, 256 << 10, 64 << 20)}b",
        [$"{Tcp}.send-queue-max"] = (reader, key) => $"{reader.Bytes(key, 64 << 10, 1 << 30)}b",
        [$"{Tcp}.handshake-timeout"] = Duration(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(12)),
        [$"{Tcp}.handshakes-max"] = (reader, key) => $"{reader.Number(key, 1, 65_536)}",
    };

    /// <summary>Without the block's name.</summary>
    public static IEnumerable<string> Keys => Readers.Keys;

    /// <returns>The values that <paramref name="own"/> sets, for Akka.</returns>
    public static Config Read(Config own, List<string> faults)
    {
        var reader = new OptionsReader(own, faults, "akka");
        var lines = Keys.Where(key => own.HasPath($"akka.{key}")).Select(key => $"akka.{key} = {Readers[key](reader, key)}");
        return ConfigurationFactory.ParseString(string.Join('\n', lines));
    }

    /// <summary>Akka would log every value.</summary>
    public static void CheckConfigLog(Config own, string connectionString, List<string> faults)
    {
        const string Key = "akka.log-config-on-start";
        var texts = ConfigKeys.Below(own, OptionsReader.Block).Select(key => (Key: key, Text: TextOf(own, $"{OptionsReader.Block}.{key}") ?? ""))
            .Append((Key: "", Text: connectionString));
        if (TextOf(own, Key) is "on" or "true" or "yes"
            && texts.Any(value => value.Key.EndsWith("password", StringComparison.Ordinal) ? value.Text.Length > 0 : Passwords.Hidden(value.Text) != value.Text))
            faults.Add($"{Key} = on, would write a password of this configuration to the log: turn it off");
    }

    private static Func<OptionsReader, string, string> Duration(TimeSpan min, TimeSpan max) =>
        (reader, key) => $"{(long)reader.Duration(key, min, max).TotalMilliseconds}ms";

    private static string LogLevel(OptionsReader reader, string key)
    {
        var level = reader.Text(key).ToUpperInvariant();
        if (!LogLevels.Contains(level))
            reader.Fault(key, $"= {reader.Text(key)}, must be {string.Join(" or ", LogLevels)}");
        return HoconText.Quoted(level);
    }

    private static string RoleList(OptionsReader reader, string key)
    {
        var roles = reader.Texts(key, int.MaxValue);
        if (roles.FirstOrDefault(role => role.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('.' or '_' or '-'))) is { } wrong)
            reader.Fault(key, $"has a wrong item: '{wrong}' is not a role of A-Z a-z 0-9 . _ -");
        if (!roles.Contains(Role))
            reader.Fault(key, $"= [{string.Join(", ", roles)}], must have {Role} among them");
        return $"[{string.Join(", ", roles.Select(HoconText.Quoted))}]";
    }

    /// <summary>Null for what is no single value: that is said elsewhere.</summary>
    private static string? TextOf(Config whole, string key) =>
        whole.GetValue(key) is { } value && !ConfigKeys.IsList(value) && !value.IsObject() ? value.GetString() : null;
}
