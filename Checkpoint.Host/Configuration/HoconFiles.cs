using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Configuration;

/// <summary>
/// Reads a host's configuration and what it includes. An include is relative to the file that has it; where no such file is, host.conf and what it includes
/// are those that are built in, so that a node's file can stand alone.
/// </summary>
public sealed class HoconFiles(List<string> faults)
{
    private string _overrides = "";

    /// <summary>What every host has where its file says nothing.</summary>
    public static Config HostDefaults() => ConfigurationFactory.ParseString(Reader().Read("include classpath(\"host.conf\")", "host.conf"));

    /// <returns>The parsed text; empty, with a fault noted, when it cannot be read.</returns>
    public Config Load(string path) => Parsed(() => Reader(_overrides).ReadFile(path));

    /// <inheritdoc cref="Load"/>
    /// <param name="source">What a fault calls the text.</param>
    public Config Parse(string text, string source) => Parsed(() => Reader().Read(text, source));

    /// <summary>As <see cref="Parse"/>, for a setting that wins over what is read later. Substitutions there get its value.</summary>
    public Config ParseOverride(string text, string source) => Parsed(() =>
    {
        var resolved = Reader(_overrides).Read(text, source);
        _overrides += resolved;
        return resolved;
    });

    private static HoconText Reader(string overrides = "") => new()
    {
        Overrides = overrides,
        BuiltIn = name => CheckpointReference.HostFiles.Contains(name) || name == CheckpointReference.FileName ? CheckpointReference.Text(name) : null,
        Defaults = [CheckpointReference.FileName, "host.conf"],
        IsOwn = OwnKeys.IsBlock,
    };

    private Config Parsed(Func<string> read)
    {
        try
        {
            return ConfigurationFactory.ParseString(read());
        }
        catch (HoconException fault)
        {
            faults.Add(fault.Message);
            return Config.Empty;
        }
    }
}

/// <summary>What <c>--config</c> and <c>--set</c> say, parsed but not yet checked.</summary>
/// <param name="Faults">What could not be parsed.</param>
public sealed record HostFile(Config Overrides, Config Content, IReadOnlyList<string> Faults)
{
    public Config Merged => Overrides.WithFallback(Content);

    public bool IsRelay => NamesHosts("relay");

    internal bool IsMirror => NamesHosts("mirror");

    public static HostFile Read(string file, IEnumerable<string> settings)
    {
        List<string> faults = [];
        var files = new HoconFiles(faults);
        return new(Settings.Parse(settings, faults, files), files.Load(file), faults);
    }

    private bool NamesHosts(string block) => Faults.Count == 0 && Merged.GetValue($"{OptionsReader.Block}.{block}.hosts") is { } hosts
        && (!ConfigKeys.IsList(hosts) || hosts.GetArray().Count > 0);
}
