using System.CommandLine;
using System.CommandLine.Help;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Checkpoint.Cli;

namespace Checkpoint.Tests.Tidy;

/// <summary>The generated lines of docs/CLI.md.</summary>
internal static class CommandReference
{
    /// <summary>Any other record is named after its command.</summary>
    private static readonly Dictionary<string, string> PrintedBy = new()
    {
        ["Certs"] = "certs init",
        ["Change"] = "watch",
        ["Config"] = "config check",
        ["Detail"] = "show",
        ["ExportListing"] = "import --list",
        ["Failure"] = "an error",
        ["Forget"] = "mirror forget",
        ["Gap"] = "watch, after a gap",
        ["ListRow"] = "list",
        ["Migration"] = "migrate",
        ["Mirror"] = "mirror status",
        ["MirrorDemo"] = "demo --mirror",
        ["Promotion"] = "mirror promote",
        ["Section"] = "get and dump, for each of `sections` in `{safCkpt, sections}`",
        ["Takeover"] = "status --takeovers",
        ["User"] = "users",
        ["Warning"] = "a warning",
    };

    public static IEnumerable<string> Commands()
    {
        var terminal = new Terminal(Stream.Null, TextWriter.Null, Stream.Null, false, false, _ => null, TimeProvider.System);
        return new CommandTree(terminal).Root.Subcommands.SelectMany(command => LinesOf(command, command.Name));
    }

    public static IEnumerable<string> JsonShapes() => typeof(CommandTree).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(JsonSerializerContext)) && type.Name.EndsWith("Shapes", StringComparison.Ordinal))
        .SelectMany(context => context.CustomAttributes)
        .Where(attribute => attribute.AttributeType == typeof(JsonSerializableAttribute))
        .Select(attribute => (Type)attribute.ConstructorArguments[0].Value!)
        .Select(record => $"- {CommandOf(record)}: `{ShapeOf(record)}`")
        .Order(StringComparer.Ordinal);

    private static IEnumerable<string> LinesOf(Command command, string name)
    {
        if (command.Subcommands.Count > 0)
            return command.Subcommands.SelectMany(below => LinesOf(below, $"{name} {below.Name}"));
        var options = command.Options.Where(option => option is not HelpOption).Select(UsageOf);
        string[] words = [name, .. options, .. command.Arguments.Select(UsageOf)];
        return [$"- `{string.Join(' ', words)}`: {command.Description}."];
    }

    private static string UsageOf(Option option)
    {
        var value = option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant();
        var usage = option.ValueType == typeof(bool) ? option.Name : $"{option.Name} {value}";
        return option.Required ? usage : $"[{usage}]";
    }

    private static string UsageOf(Argument argument)
    {
        var name = argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name}..." : argument.Name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static string CommandOf(Type record)
    {
        var name = (record.GenericTypeArguments.SingleOrDefault() ?? record).Name[..^"Json".Length];
        return PrintedBy.GetValueOrDefault(name) ?? JsonNamingPolicy.CamelCase.ConvertName(name);
    }

    /// <returns>Null for a number, a text or a truth value.</returns>
    private static string? ShapeOf(Type type)
    {
        var info = JsonSerializerOptions.Web.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        return info.Kind switch
        {
            JsonTypeInfoKind.Object => $"{{{string.Join(", ", info.Properties.Where(member => member.Get is not null).Select(ShapeOf))}}}",
            JsonTypeInfoKind.Enumerable => $"[{ShapeOf(info.ElementType!)}]",
            _ => null,
        };
    }

    private static string ShapeOf(JsonPropertyInfo member) =>
        ShapeOf(member.PropertyType) is { } shape ? $"{member.Name}:{shape}" : member.Name;
}
