namespace Checkpoint.Trials;

/// <summary>
/// The options of a trial with their defaults, and what its set-up has made, as pairs of <c>--NAME VALUE</c>. A later pair replaces an
/// earlier one, and a switch that is off has none. A value that is missing is a <see cref="FormatException"/>.
/// </summary>
public sealed class TrialOptions(params string[] arguments)
{
    private readonly Dictionary<string, string> _given = arguments.Chunk(2).Reverse().DistinctBy(pair => pair[0]).ToDictionary(
        pair => pair is [['-', '-', .. var name], _] ? name : throw new FormatException($"{pair[0]}?"), pair => pair[1]);

    public TextWriter Output { get; init; } = Console.Out;

    public CancellationToken Cancel { get; init; }

    public TrialSite Site
    {
        get => field ?? new TrialSite(Text("directory"), [Text("host-program")], Text("config")) { Settings = LeaseSettings };
        init;
    }

    public TrialCertificates Certificates => new(Text("certificates"));

    private string[] LeaseSettings => Has("lease")
        ? [$"checkpoint.replication.lease={Text("lease")}ms", $"checkpoint.replication.detection={Text("lease")}ms"]
        : [];

    /// <summary>The path of a program that the script has built or linked for this run.</summary>
    public string Program(string name) => Path.Combine(Site.Directory, "programs", name);

    public bool Has(string name) => _given.ContainsKey(name);

    public string Text(string name) => _given.GetValueOrDefault(name) ?? throw new FormatException($"--{name} is needed");

    public int Number(string name) => int.Parse(Text(name), NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>The items that a list with commas names, or all of them if it is empty or missing.</summary>
    public List<T> Choice<T>(string name, IReadOnlyList<T> all, Func<T, string> nameOf)
    {
        var chosen = _given.GetValueOrDefault(name, "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (chosen.Except(all.Select(nameOf)).FirstOrDefault() is { } unknown)
            throw new FormatException($"--{name} {unknown}? There are: {string.Join(", ", all.Select(nameOf))}");
        return chosen.Length == 0 ? [.. all] : [.. chosen.Select(one => all.First(item => nameOf(item) == one))];
    }
}
