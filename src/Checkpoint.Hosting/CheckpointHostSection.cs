using Microsoft.Extensions.Configuration;

namespace Checkpoint.Hosting;

/// <summary>
/// Reads a host's options from a configuration section. The binder alone would skip a value of the wrong shape, and store null.
/// </summary>
internal static class CheckpointHostSection
{
    private const string Seeds = nameof(CheckpointHostOptions.Seeds);

    /// <exception cref="InvalidOperationException">A key is no option, or its value does not fit.</exception>
    public static void Bind(IConfigurationSection section, CheckpointHostOptions options)
    {
        if (section.Value is { Length: > 0 })
            throw new InvalidOperationException($"{section.Path} must be a section of options, and is a single value");
        new ConfigurationBuilder().AddInMemoryCollection(section.GetChildren().SelectMany(ValuesOf)).Build()
            .Bind(options, binder => binder.ErrorOnUnknownConfiguration = true);
    }

    private static IEnumerable<KeyValuePair<string, string?>> ValuesOf(IConfigurationSection entry)
    {
        var items = entry.GetChildren().ToList();
        if (!entry.Key.Equals(Seeds, StringComparison.OrdinalIgnoreCase))
        {
            return items.Count > 0 ? throw new InvalidOperationException($"{entry.Path} is a section, and the host has no such option: each but {Seeds} is a single value")
                : entry.Value is null ? [] : [new(entry.Key, entry.Value)];
        }

        if (items.Exists(item => item.Value is null) || (items.Count > 0 && entry.Value is { Length: > 0 }))
            throw new InvalidOperationException($"{entry.Path} must be a list of texts, or one text with commas, in all of its sources");
        var seeds = items.Select(item => item.Value!).Concat((entry.Value ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
        return seeds.Select((seed, index) => KeyValuePair.Create<string, string?>($"{Seeds}:{index}", seed));
    }
}
