using System.CommandLine;
using System.CommandLine.Help;
using System.Text;

namespace Checkpoint.Cli.Output;

/// <summary>Commands, arguments and options as a page for man(1), in the words of <c>--help</c>.</summary>
public static class ManualPage
{
    public static string Of(RootCommand root)
    {
        // What the program is, then its exit codes.
        var description = root.Description!.Split('\n', 2);
        var version = typeof(ManualPage).Assembly.GetName().Version!.ToString(3);
        var page = new StringBuilder();
        page.Append($".TH CHECKPOINT 1 \"\" \"checkpoint {version}\" \"Checkpoint service\"\n");
        page.Append($".SH NAME\ncheckpoint \\- {Text(char.ToLowerInvariant(description[0][0]) + description[0][1..].TrimEnd('.'))}\n");
        page.Append(".SH SYNOPSIS\n.B checkpoint\n.I COMMAND\n[\\fIARGUMENT\\fR...] [\\fIOPTION\\fR...]\n");
        page.Append(".SH OPTIONS\nEvery command has these.\n");
        AppendOptions(page, root);
        page.Append(".SH COMMANDS\n");
        foreach (var command in root.Subcommands.Where(command => !command.Hidden))
            AppendCommand(page, command, "");
        page.Append($".SH EXIT STATUS\n{Text(description[1])}\n");
        return page.ToString();
    }

    private static void AppendCommand(StringBuilder page, Command command, string parents)
    {
        var name = parents + command.Name;
        page.Append($".SS \"{Text(string.Join(' ', command.Arguments.Select(Usage).Prepend(name)))}\"\n{Text(command.Description!)}.\n");
        foreach (var argument in command.Arguments.Where(argument => argument.Description is { Length: > 0 }))
            page.Append($".TP\n\\fI{Text(argument.Name)}\\fR\n{Text(argument.Description!)}\n");
        AppendOptions(page, command);
        foreach (var example in Examples.Of(command))
            page.Append($".PP\n.B {Text(example)}\n");
        foreach (var below in command.Subcommands)
            AppendCommand(page, below, $"{name} ");
    }

    private static void AppendOptions(StringBuilder page, Command command)
    {
        foreach (var option in command.Options.Where(option => !option.Hidden && option is not (HelpOption or VersionOption)))
        {
            var value = option.ValueType == typeof(bool) ? "" : $" \\fI{Text(option.HelpName ?? option.Name.TrimStart('-').ToUpperInvariant())}\\fR";
            var standard = option.HasDefaultValue && option.GetDefaultValue() is string { Length: > 0 } text ? $" [default: {text}]" : "";
            page.Append($".TP\n\\fB{Text(option.Name)}\\fR{value}\n{Text(option.Description + standard)}\n");
        }
    }

    private static string Usage(Argument argument)
    {
        var several = argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name}..." : argument.Name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{several}]" : several;
    }

    /// <summary>Each character as itself: a backslash, a minus and a quote have other meanings in a page, and so has a dot that begins a line.</summary>
    private static string Text(string text)
    {
        var safe = text.Replace("\\", "\\e", StringComparison.Ordinal).Replace("-", "\\-", StringComparison.Ordinal).Replace("\"", "\\(dq", StringComparison.Ordinal);
        return safe.StartsWith('.') || safe.StartsWith('\'') ? $"\\&{safe}" : safe;
    }
}
