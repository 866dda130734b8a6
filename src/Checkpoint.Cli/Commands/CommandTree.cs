using System.CommandLine;
using System.CommandLine.Parsing;
using Checkpoint.Cli.Arguments;
using Checkpoint.Cli.Commands;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Native;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli;

/// <summary>The command line: the commands, the options that all have, and how an outcome becomes an exit code.</summary>
public sealed class CommandTree
{
    private const string ExitCodes =
        "Exit codes: 0 done; 1 refused by the service (SA_AIS_ERR_...); 2 wrong command line; 3 no host answers; "
        + "4 outcome unknown (TIMEOUT); 5 a problem with a local file; 6 and 7, from status: the host is not serving, hosts are missing or not ready; "
        + "8, from verify: replicas differ; 70 internal error; 75, of run --try: another is the leader; 77 no permission; 130 interrupted.";

    private static readonly (string Title, Func<CommandTree, Command>[] Builds)[] Groups =
    [
        ("Run hosts", [ServeCommand.Build, HostCommand.Build, RelayCommand.Build, MirrorCommand.Build, DemoCommand.Build]),
        ("Inspect the cluster", [StatusCommand.Build, TopCommand.Build, ListCommand.Build, ShowCommand.Build, VerifyCommand.Build]),
        ("Read and change content",
            [GetCommand.Build, DumpCommand.Build, PutCommand.Build, DeleteCommand.Build, UnlinkCommand.Build, RetentionCommand.Build,
                RaiseCommand.Build]),
        ("Back up, restore and watch", [ExportCommand.Build, ImportCommand.Build, MigrateCommand.Build, WatchCommand.Build]),
        ("Manage hosts", [DrainCommand.Build, ForceCommand.Build, UpgradeCommand.Build, FaultCommand.Build]),
        ("Run a leader", [RunCommand.Build]),
        ("Set up",
            [ClusterCommand.Build, ConfigCommand.Build, DoctorCommand.Build, CertsCommand.Build, UsersCommand.Build, CompletionCommand.Build, ManualCommand.Build]),
        ("Measure and test", [BenchCommand.Build, ConformanceCommand.Build, FaultsCommand.Build]),
    ];

    private static readonly string[] Reading = ["status", "top", "list", "show", "verify", "get", "dump", "export", "watch", "doctor"];

    /// <summary>They say at once why there is no service.</summary>
    private static readonly string[] Diagnosing = ["status", "top", "doctor"];

    private readonly Terminal _terminal;
    private readonly HostOptions _host;
    private readonly Option<bool> _json = new("--json") { Description = "Print JSON (docs/CLI.md lists the fields)", Recursive = true };
    private readonly ValueOption<long> _timeout = Values.Duration("--timeout", "How long the command may wait for its input and for the service, like 500ms or 1m", 10 * AisTime.NanosecondsPerSecond);

    public CommandTree(Terminal terminal)
    {
        _terminal = terminal;
        HasCheckout = Checkout.IsPresent(terminal);
        _host = new HostOptions(terminal.Variable);
        _timeout.Recursive = true;
        Root = new RootCommand("Run, inspect and administer the Checkpoint Service. Start with 'checkpoint serve' or 'checkpoint demo'.\n" + ExitCodes);
        _host.AddTo(Root);
        Root.Options.Add(_json);
        Root.Options.Add(_timeout);
        var groups = Groups.SelectMany(group => group.Builds, (group, build) => (group.Title, Command: build(this)))
            .ToLookup(entry => entry.Title, entry => entry.Command);
        foreach (var command in groups.SelectMany(group => group))
            Root.Subcommands.Add(command);

        HelpWithExamples.AddTo(Root, _host, groups);
        var names = new KnownNames(terminal, _host, _timeout);
        foreach (var command in Root.Subcommands)
            names.AddTo(command);
    }

    public RootCommand Root { get; }

    /// <summary>Without one, the commands and options that need it are hidden. They are still parsed, and say what they need.</summary>
    public bool HasCheckout { get; }

    /// <summary>Set by a command that has something to bring to its end after a signal, and is not to be left behind.</summary>
    public bool EndsInItsOwnTime { get; set; }

    /// <summary>Set by a command that must clean up when its terminal goes away: SIGHUP then interrupts it as SIGTERM does.</summary>
    public bool IsInterruptedByHangup { get; set; }

    /// <summary>Runs one command line and returns its exit code.</summary>
    public async Task<int> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancel)
    {
        // A checkpoint's name may begin with '@'; that is no response file.
        var parsed = Root.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed.Errors.Count > 0)
            return Fail(UsageFailure(parsed), arguments.Contains("--json"));

        var sizes = parsed.CommandResult.Children.OfType<OptionResult>().Where(given => given.Option.HelpName == "SIZE").SelectMany(given => given.Tokens);
        foreach (var ambiguity in parsed.GetValue(_json) ? [] : sizes.Select(size => SizeText.Ambiguity(size.Value)).OfType<string>())
            _terminal.Error.WriteLine($"checkpoint: warning: {ambiguity}");
        var unused = UnusedOptions.Of(parsed).Concat(_host.Unused(parsed).Select(option => $"{option} has no effect without --host"));
        if (!parsed.GetValue(_json))
            FailureReport.Warn(_terminal, unused, json: false);
        var exitCode = await parsed.InvokeAsync(
            new InvocationConfiguration
            {
                Output = _terminal.Out,
                Error = _terminal.Error,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null, // Signals are Program's business.
            },
            cancel);
        if (parsed.GetValue(_json) && exitCode == ExitCode.Ok) // After a failure, scripts expect one JSON document there.
            FailureReport.Warn(_terminal, unused, json: true);
        try
        {
            _terminal.Out.Flush(); // What --help printed.
            return exitCode;
        }
        catch (IOException fault)
        {
            return Fail(OutputFailure(fault), arguments.Contains("--json"));
        }
    }

    /// <summary>Makes <paramref name="run"/> what <paramref name="command"/> does, with failures turned into messages and exit codes.</summary>
    public void SetAction(Command command, Func<Invocation, ParseResult, CancellationToken, Task> run) =>
        SetAction(command, async (invocation, parsed, cancel) =>
        {
            await run(invocation, parsed, cancel);
            return ExitCode.Ok;
        });

    /// <summary>The same for a command that ends with another program's exit code.</summary>
    public void SetAction(Command command, Func<Invocation, ParseResult, CancellationToken, Task<int>> run) =>
        command.SetAction((parsed, cancel) => GuardAsync(parsed, run, cancel));

    private async Task<int> GuardAsync(ParseResult parsed, Func<Invocation, ParseResult, CancellationToken, Task<int>> run, CancellationToken cancel)
    {
        var json = parsed.GetValue(_json);
        var invocation = new Invocation(_terminal, _host.Of(parsed), json, new TimeBudget(_timeout.Of(parsed), _terminal.Clock))
        {
            WaitsForWelcome = !Diagnosing.Contains(parsed.CommandResult.Command.Name),
            HasOwnTimeout = parsed.GetResult(_timeout) is { Implicit: false },
        };
        try
        {
            UnusedOptions.RefuseMisleading(parsed);
            var exitCode = await run(invocation, parsed, cancel);
            _terminal.Flush();
            return exitCode;
        }
        catch (CliFailure failure)
        {
            return Fail(Worded(failure), json);
        }
        catch (CheckpointException refused)
        {
            return Fail(Worded(CliFailure.Refused(refused.Status, refused.Reason)), json);
        }
        catch (InvalidDataException wrong)
        {
            return Fail(new CliFailure(ExitCode.LocalFile, wrong.Message, "is it of this release?"), json);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return Fail(new CliFailure(ExitCode.Interrupted, "interrupted"), json);
        }
        catch (IOException fault)
        {
            // The commands turn the faults of files and sockets they open into failures of their own: what is left is the output.
            return Fail(OutputFailure(fault), json);
        }

        CliFailure Worded(CliFailure failure) => Reading.Contains(parsed.CommandResult.Command.Name) ? failure.OfRead() : failure;
    }

    private static CliFailure OutputFailure(IOException fault) => new(ExitCode.LocalFile, $"the output cannot be written: {fault.Message}");

    private int Fail(CliFailure failure, bool json)
    {
        try
        {
            if (failure.ExitCode != ExitCode.LocalFile)
                _terminal.Flush();
        }
        catch (IOException fault)
        {
            // Two failures: the first says more, and its exit code holds.
            FailureReport.Write(_terminal, OutputFailure(fault), json);
        }

        FailureReport.Write(_terminal, failure, json);
        return failure.ExitCode;
    }

    private CliFailure UsageFailure(ParseResult parsed) => new(
        ExitCode.Usage,
        string.Join(" ", parsed.Errors.Select(error => error.Message)),
        $"{Suggestion(parsed)}'{PathOf(parsed.CommandResult.Command)} --help' shows how it is called");

    /// <summary>What may have been meant by words that the command does not know.</summary>
    private string Suggestion(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        if (command == Root && parsed.UnmatchedTokens is [var first, ..] && OtherNames.AdviceFor(first) is { } advice)
            return $"{advice} ";
        if (OtherNames.AdviceFor(parsed) is { } hint)
            return $"{hint} ";
        var commands = command.Subcommands.Where(other => !other.Hidden).Select(other => other.Name);
        var options = command.Options.Concat(Root.Options).Where(option => !option.Hidden).Select(option => option.Name).Distinct();
        var meant = parsed.UnmatchedTokens.SelectMany(token => NearestNames.Of(token, token.StartsWith('-') ? options : commands)).ToList();
        return meant.Count > 0 ? $"did you mean {string.Join(" or ", meant)}? " : "";
    }

    private static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent ? $"{PathOf(parent)} {command.Name}" : "checkpoint";
}
