using System.CommandLine;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Cli;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Host.Configuration;
using Checkpoint.Tests.Tidy;
using Checkpoint.Transport;

namespace Checkpoint.Tests.Compatibility;

/// <summary>The names that programs and scripts use may grow and may not shrink.</summary>
public sealed partial class NameTests
{
    private const int ArgumentsMax = 4;

    [Fact(DisplayName = "Each command, option, alias and number of arguments of the last release is accepted")]
    public void Command_line()
    {
        var terminal = new Terminal(Stream.Null, TextWriter.Null, Stream.Null, false, false, _ => null, TimeProvider.System);

        Release.AssertKept(Release.Last, "command-line.txt", Accepted(new CommandTree(terminal).Root, "checkpoint", []));
    }

    [Fact(DisplayName = "Each exit code of the last release has the same meaning")]
    public void Exit_codes() => Release.AssertKept(
        Release.Last,
        "exit-codes.txt",
        [.. Constants("checkpoint", typeof(ExitCode)), .. Constants("checkpointd", typeof(Checkpoint.Host.Lifecycle.ExitCode))]);

    [Fact(DisplayName = "Each configuration key of the last release is accepted with the default that it had")]
    public void Keys()
    {
        var defaults = ConfigurationFactory.ParseString(File.ReadAllText(Release.PathOf(Release.Last, "defaults.conf")));
        var node = NodeText.Parse($"{NodeText.Right}checkpoint.faults.enabled = on\n");

        Assert.True(ConfigKeys.Below(defaults, "checkpoint").Count > 40, "the keys were not recognized");
        Assert.Empty(NodeText.FaultsOf(() => HostConfiguration.From(node.WithFallback(defaults))));
    }

    [Fact(DisplayName = "Each configuration key of the last release has the same default")]
    public void Defaults()
    {
        var defaults = ConfigurationFactory.ParseString(File.ReadAllText(Release.PathOf(Release.Last, "defaults.conf")));
        var today = ConfigurationFactory.ParseString(Repository.Read("hocon/checkpoint.reference.conf"));

        Assert.Equal(Values(defaults), Values(today));

        IEnumerable<string> Values(Config config) =>
            ConfigKeys.Below(defaults, "checkpoint").Select(key => $"{key} = {config.GetValue($"checkpoint.{key}")}");
    }

    [Fact(DisplayName = "Each key of the transport of the last release exists")]
    public void Transport_keys() => Release.AssertKept(
        Release.Last, "transport-keys.txt", ConfigKeys.Of(SocketTransportOptions.Reference.Root, SocketTransport.Section));

    /// <summary>For what no quick test can run, such as the JSON of <c>bench</c> or the variables of systemd.</summary>
    [Fact(DisplayName = "Each JSON field, variable, client metric and checkpointd option of the last release is still in the source")]
    public void Source_names()
    {
        var sources = Repository.Files.Where(file => Path.GetExtension(file) is ".cs" or ".c" && !file.Contains("Tests/", StringComparison.OrdinalIgnoreCase));
        var literals = sources.SelectMany(file =>
            Literal().Matches(Repository.Read(file)).Select(name => $"{ProgramOf(file)} {name.Groups[1]}"));

        Release.AssertKept(Release.Last, "source-names.txt", literals.Concat(GeneratedJsonFields()));
    }

    /// <summary>The generator of System.Text.Json keeps each name that it writes in a field of its context.</summary>
    private static IEnumerable<string> GeneratedJsonFields() => typeof(CommandTree).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(JsonSerializerContext)))
        .SelectMany(context => context.GetFields(BindingFlags.NonPublic | BindingFlags.Static))
        .Where(field => field.FieldType == typeof(JsonEncodedText))
        .Select(field => $"Checkpoint.Cli {field.GetValue(null)}");

    private static string ProgramOf(string file) => file.Split('/').First(part => part is not ("src" or "tools"));

    private static IEnumerable<string> Constants(string program, Type type) =>
        type.GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => $"{program} {field.Name} {field.GetRawConstantValue()}");

    private static IEnumerable<string> Accepted(Command command, string path, Option[] inherited)
    {
        Option[] options = [.. command.Options, .. inherited];
        var least = command.Arguments.Sum(argument => argument.Arity.MinimumNumberOfValues);
        var most = command.Arguments.Sum(argument => argument.Arity.MaximumNumberOfValues);
        return
        [
            .. Enumerable.Range(0, ArgumentsMax + 1).Where(count => count >= least && count <= most).Select(count => $"{path} with {count} arguments"),
            .. options.SelectMany(option => option.Aliases.Append(option.Name).Select(name => $"{path} {name}{(option.Arity.MinimumNumberOfValues > 0 ? " VALUE" : "")}")),
            .. command.Subcommands.SelectMany(below => below.Aliases.Append(below.Name)
                .SelectMany(name => Accepted(below, $"{path} {name}", [.. options.Where(option => option.Recursive)]))),
        ];
    }

    [GeneratedRegex(@"""([\w.-]+)(?="")")]
    private static partial Regex Literal();
}
