using Akka.Configuration;
using Checkpoint.Actors.Configuration;

namespace Checkpoint.Host.Compatibility;

/// <summary>Reads and writes the values of a configuration as text, by their full keys.</summary>
internal static class HoconLeaves
{
    /// <summary>The full keys that are set in a block below <c>akka</c>.</summary>
    public static IReadOnlyList<string> Below(Config config, string block) =>
        [.. ConfigKeys.Below(config, "akka").Select(key => $"akka.{key}").Where(key => $"{key}.".StartsWith($"{block}.", StringComparison.Ordinal))];

    /// <returns>A list as <c>[a, b]</c>; null for a block, or when the key is not set.</returns>
    public static string? Text(Config config, string key) => config.GetValue(key) switch
    {
        null => null,
        var value when value.IsObject() => null,
        var value when ConfigKeys.IsList(value) => $"[{string.Join(", ", value.GetArray().Select(item => item.GetString()))}]",
        var value => value.GetString() ?? "",
    };

    /// <returns>Null when the key is not set to one of Akka's words for a switch.</returns>
    public static bool? Switch(Config config, string key) => Text(config, key) switch
    {
        "on" or "true" or "yes" => true,
        "off" or "false" or "no" => false,
        _ => null,
    };

    public static Config Of(IEnumerable<(string Key, string Value)> leaves) => ConfigurationFactory.ParseString(
        string.Concat(leaves.Select(leaf => $"{leaf.Key} = \"{leaf.Value.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"\n")));
}
