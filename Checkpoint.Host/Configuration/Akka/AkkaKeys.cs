using Akka.Configuration;
using Akka.Configuration.Hocon;
using Checkpoint.Actors.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Configuration;

/// <summary>
/// Lets a file change only the keys of Akka whose values we check. Any other key could stop the start, break a promise of the service,
/// or do nothing, so a file may only repeat the value that host.conf or actors.conf gives it.
/// </summary>
internal static class AkkaKeys
{
    private const string Block = "akka";
    private const string Tcp = AkkaRules.Tcp;
    private const string Downing = "the hosts evict a silent host themselves, after checkpoint.replication.detection";

    private static readonly string[] Addresses =
        ["cluster.seed-nodes", $"{Tcp}.hostname", $"{Tcp}.port", $"{Tcp}.public-hostname", $"{Tcp}.public-port"];

    private static readonly string[] Settable = [.. Addresses.Concat(AkkaRules.Keys).Select(key => $"{Block}.{key}")];

    /// <summary>What to do instead, by the start of a key below the block.</summary>
    private static readonly (string[] Starts, string Advice)[] Instead =
    [
        (["cluster.auto-down", "cluster.down", "cluster.split-brain-resolver", "cluster.failure-detector"], $"remove it: {Downing}"),
        (["loggers", "logging-filter", "stdout-logger-class"], "use checkpoint.log"),
        (["persistence."], "use checkpoint.journal"),
        (["remote.artery", "remote.netty", "remote.classic", "remote.helios"], $"use {Block}.{Tcp} for a host's addresses"),
        ([$"{Tcp}.tls"], "use checkpoint.tls"),
        ([$"{Tcp}.secret-file"], "use checkpoint.secret-file"),
        ([$"{Tcp}.connections-max"], "use checkpoint.sessions.sessions-max"),
    ];

    public static void Check(Config own, Config hostDefaults, List<string> faults)
    {
        var builtIn = SettingsOf(hostDefaults).Concat(SettingsOf(CheckpointReference.Actors())).ToList();
        var changed = SettingsOf(own).Except(builtIn)
            .Where(setting => setting.Value is not null || builtIn.Exists(known => known.Key == setting.Key))
            .Select(setting => setting.Key)
            .Except(Settable);

        // RefusedKeys names those of DotNetty, also for a relay and a mirror.
        faults.AddRange(changed.Where(key => !RefusedKeys.IsDotNetty(key)).Select(key => $"{key} cannot be changed: {AdviceOn(key)}"));
    }

    private static IEnumerable<(string Key, string? Value)> SettingsOf(Config config) =>
        ConfigKeys.Layers(config).Where(layer => layer.ContainsKey(Block)).SelectMany(layer => SettingsOf(layer[Block], Block));

    /// <summary>A block comes with a null, because even an empty one replaces a built-in value.</summary>
    private static IEnumerable<(string Key, string? Value)> SettingsOf(HoconValue value, string key)
    {
        if (!value.IsObject())
            return [(key, TextOf(value))];
        return value.GetObject().Items.SelectMany(child => SettingsOf(child.Value, $"{key}.{Quoted(child.Key)}")).Prepend((key, null));
    }

    private static string Quoted(string name) => name.Contains('.') ? HoconText.Quoted(name) : name;

    private static string TextOf(HoconValue value) => value switch
    {
        _ when ConfigKeys.IsList(value) => $"[{string.Join(", ", value.GetArray().Select(TextOf))}]",
        _ when value.GetString() is "true" or "yes" => "on",
        _ when value.GetString() is "false" or "no" => "off",
        _ => value.GetString() ?? "",
    };

    private static string AdviceOn(string key)
    {
        foreach (var (starts, advice) in Instead)
        {
            if (starts.Any(start => key.StartsWith($"{Block}.{start}", StringComparison.Ordinal)))
                return advice;
        }

        return $"a host takes only the keys of Akka that LIMITS.md lists{NearestNames.Hint(key, Settable)}";
    }
}
