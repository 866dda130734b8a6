using System.CommandLine;
using Checkpoint.Cli.Arguments;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Creation attributes as options, for a checkpoint that does not exist yet.</summary>
public sealed class CreationOptions
{
    /// <summary>Those of .NET programs, so that they can open what this creates with attributes of their own.</summary>
    private static readonly CreationAttributes Defaults = new CheckpointAttributes().ToCreationAttributes();

    private readonly Option<string> _kind = new("--kind")
    {
        Description = $"For a new checkpoint: {string.Join(", ", KindText.Words)}",
        HelpName = "KIND",
        DefaultValueFactory = _ => KindText.AllReplicas,
    };

    private readonly Option<bool> _collocated = new("--collocated") { Description = "For a new checkpoint: make it collocated" };
    private readonly ValueOption<long> _retention =
        Values.Duration("--retention", "How long it is kept after the last close; raises a shorter retention", Defaults.RetentionDuration);

    private readonly ValueOption<int> _maxSections = Values.Count("--max-sections", "For a new checkpoint: the most sections; with 1 it has only the default section", (int)Defaults.MaxSections);
    private readonly ValueOption<long?> _maxSectionSize =
        Values.OptionalSize("--max-section-size", "For a new checkpoint: the largest section [default: 1 MiB, or the size of the data if larger]");
    private readonly ValueOption<long> _maxSectionIdSize = Values.Size("--max-section-id-size", "For a new checkpoint: the longest section id", (long)Defaults.MaxSectionIdSize);
    private readonly ValueOption<long> _size =
        Values.Size("--size", "For a new checkpoint: its declared size, which is not enforced", (long)Defaults.CheckpointSize);

    public CreationOptions() => _kind.AcceptOnlyFromAmong(KindText.Words);

    private Option[] All => [_kind, _collocated, _retention, _maxSections, _maxSectionSize, _maxSectionIdSize, _size];

    public void AddTo(Command command)
    {
        foreach (var option in All)
            command.Options.Add(option);
    }

    /// <param name="dataBytes">Of the section to be put: what is created holds it.</param>
    /// <exception cref="CliFailure">The attributes contradict each other; nothing was sent.</exception>
    public CreationAttributes Of(ParseResult parsed, long dataBytes)
    {
        var maxSections = (uint)_maxSections.Of(parsed);
        var maxSectionSize = (ulong)(_maxSectionSize.Of(parsed) ?? Math.Max((long)Defaults.MaxSectionSize, dataBytes));
        var attributes = new CreationAttributes(
            KindText.ToFlags(parsed.GetRequiredValue(_kind), parsed.GetValue(_collocated)),
            (ulong)_size.Of(parsed),
            _retention.Of(parsed),
            maxSections,
            maxSectionSize,
            (ulong)_maxSectionIdSize.Of(parsed));
        return attributes.Fault() is { } fault
            ? throw new CliFailure(ExitCode.Usage, fault, "'checkpoint put --help' shows the options of a creation")
            : attributes;
    }

    /// <returns>Nanoseconds; null without <c>--retention</c>.</returns>
    public long? NamedRetention(ParseResult parsed) => UnusedOptions.IsGiven(parsed, _retention) ? _retention.Of(parsed) : null;

    /// <summary>A warning for each given option that asks for something else than the checkpoint has.</summary>
    public IEnumerable<string> Unused(ParseResult parsed, CreationAttributes wanted, SessionProtocol.CheckpointDetail existing)
    {
        var (has, name) = (existing.Attributes.AsDeclared(), EscapedText.Quoted(existing.Name.ToString()));
        (Option Option, bool IsMet)[] wishes =
        [
            (_retention, wanted.RetentionDuration >= existing.RetentionDuration),
            (_kind, (wanted.Flags | CreationFlags.Collocated) == (has.Flags | CreationFlags.Collocated)),
            (_collocated, wanted.Flags.IsCollocated() == has.Flags.IsCollocated()),
            (_maxSections, wanted.MaxSections == has.MaxSections),
            (_maxSectionSize, wanted.MaxSectionSize == has.MaxSectionSize),
            (_maxSectionIdSize, wanted.MaxSectionIdSize == has.MaxSectionIdSize),
            (_size, wanted.CheckpointSize == has.CheckpointSize),
        ];
        foreach (var (option, _) in wishes.Where(wish => !wish.IsMet && UnusedOptions.IsGiven(parsed, wish.Option)))
            yield return $"{option.Name} has no effect, because the checkpoint exists. {AdviceFor(option)}";

        string AdviceFor(Option option)
        {
            if (option == _retention)
                return $"To shorten it: checkpoint retention {name} {ValueOf(option)}";
            var isHigher = LimitSet.Of(wanted).Above(LimitSet.Of(has)).Any(limit => limit.Option == option.Name);
            return isHigher && (option != _maxSections || has.MaxSections > 1)
                ? $"To raise it: checkpoint raise {name} {option.Name} {ValueOf(option)}"
                : $"Use another name, or first delete it with all its content: checkpoint unlink {name}";
        }

        string ValueOf(Option option) => EscapedText.Quoted(parsed.GetResult(option)!.Tokens[0].Value);
    }
}
