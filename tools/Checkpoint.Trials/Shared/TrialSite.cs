using Checkpoint.Transport.Tls;

namespace Checkpoint.Trials;

/// <summary>Where the hosts of a trial live, and what they are started with.</summary>
/// <param name="Directory">Everything that is written goes here. Short, since it is the head of socket paths.</param>
/// <param name="HostCommand">What starts <c>checkpointd</c>; its arguments follow.</param>
/// <param name="ConfigFile">A host's configuration; what must differ between hosts is set on the command line.</param>
public sealed record TrialSite(string Directory, IReadOnlyList<string> HostCommand, string ConfigFile)
{
    public const int Hosts = 3;

    /// <summary>The settings of the journal that all hosts share.</summary>
    public IReadOnlyList<string> Journal { get; init; } = SqliteIn(Directory);

    /// <summary>More of <c>--set key=value</c>, the same for all hosts.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>What .NET clients show the hosts, which speak mutual TLS then; null: plain, with a secret.</summary>
    public TlsOptions? ClientTls { get; init; }

    /// <summary>That hosts reach .NET clients at.</summary>
    public string ClientAddress { get; init; } = "127.0.0.1";

    /// <summary>For a host to become ready, which includes to hold every checkpoint.</summary>
    public TimeSpan StartPatience { get; init; } = TimeSpan.FromSeconds(90);

    /// <summary>Most trials evict the same hosts again and again, and each start then clears their count.</summary>
    public bool HasProbation { get; init; }

    public static IReadOnlyList<string> SqliteIn(string directory) => [$"checkpoint.journal.file={Path.Combine(directory, "journal.db")}"];

    public TrialSite With(params string[] settings) => this with { Settings = [.. Settings, .. settings] };

    /// <summary>For a further cluster, in a folder and with a journal of its own.</summary>
    public TrialSite In(string folder) =>
        this with { Directory = Path.Combine(Directory, folder), Journal = SqliteIn(Path.Combine(Directory, folder)) };

    /// <param name="directory">Where the server's socket is.</param>
    public TrialSite WithPostgreSql(string directory) => this with
    {
        Journal =
        [
            "checkpoint.journal.kind=postgresql",
            "checkpoint.journal.file=",
            $"checkpoint.journal.connection-string=\"Host={directory};Username=ckpt;Database=postgres\"",
        ],
    };
}
