namespace Checkpoint.Trials.Peers;

/// <summary>One line of the comparison: the same load on each service.</summary>
/// <param name="Name">What <c>--row</c> takes: client, operation, bytes, clients.</param>
/// <param name="Bytes">Of one operation.</param>
/// <param name="Clients">Each has one operation under way.</param>
public sealed record PeerRow(string Name, PeerClient Client, PeerOperation Operation, int Bytes, int Clients)
{
    public static readonly IReadOnlyList<PeerRow> All =
    [
        new("c-sync-64b-1", PeerClient.C, PeerOperation.SyncWrite, 64, 1),
        new("c-sync-1k-1", PeerClient.C, PeerOperation.SyncWrite, 1024, 1),
        new("c-sync-1k-8", PeerClient.C, PeerOperation.SyncWrite, 1024, 8),
        new("c-sync-1k-8-threads", PeerClient.C, PeerOperation.SyncWrite, 1024, 8) { SharesHandle = true },
        new("c-sync-16k-1", PeerClient.C, PeerOperation.SyncWrite, 16 * 1024, 1),
        new("c-sync-16k-8", PeerClient.C, PeerOperation.SyncWrite, 16 * 1024, 8),
        new("c-sync-256k-1", PeerClient.C, PeerOperation.SyncWrite, 256 * 1024, 1),
        new("c-sync-256k-8", PeerClient.C, PeerOperation.SyncWrite, 256 * 1024, 8),
        new("c-sync-256k-8-threads", PeerClient.C, PeerOperation.SyncWrite, 256 * 1024, 8) { SharesHandle = true },
        new("c-async-1k-1", PeerClient.C, PeerOperation.AsyncWrite, 1024, 1),
        new("c-read-1k-1", PeerClient.C, PeerOperation.Read, 1024, 1),
        new("c-read-1k-8", PeerClient.C, PeerOperation.Read, 1024, 8),
        new("c-read-32k-1", PeerClient.C, PeerOperation.UncachedRead, 32 * 1024, 1),
        new("c-mix-1k-8", PeerClient.C, PeerOperation.Mix, 1024, 8),
        new("net-sync-1k-1", PeerClient.DotNet, PeerOperation.SyncWrite, 1024, 1),
        new("net-sync-1k-64", PeerClient.DotNet, PeerOperation.SyncWrite, 1024, 64),
        new("net-read-1k-1", PeerClient.DotNet, PeerOperation.Read, 1024, 1),
        new("net-read-1k-64", PeerClient.DotNet, PeerOperation.Read, 1024, 64),
        new("c-create-64b-8", PeerClient.C, PeerOperation.Create, 64, 8),
        new("c-create-200b-8-threads", PeerClient.C, PeerOperation.Create, 200, 8) { SharesHandle = true },
        new("c-sync-200b-8-threads", PeerClient.C, PeerOperation.SyncWrite, 200, 8) { SharesHandle = true },
        new("memory-200b", PeerClient.DotNet, PeerOperation.Memory, 200, 64),
        .. Writes("tls", PeerSetup.Tls, kibibytes: 1),
        .. Writes("tls", PeerSetup.Tls, kibibytes: 256),
        .. Writes("nopoll", PeerSetup.NoPolling, kibibytes: 1),
    ];

    /// <summary>The clients are threads with one library handle. Otherwise each has a connection of its own, as a process would.</summary>
    public bool SharesHandle { get; init; }

    public PeerSetup Setup { get; init; }

    /// <summary>The name, and for reads whether they hit the shared-memory cache.</summary>
    public string Label => Operation switch
    {
        PeerOperation.Read => $"{Name} (cache hit)",
        PeerOperation.UncachedRead => $"{Name} (cache miss)",
        _ => Name,
    };

    /// <summary>Multiplexers of StackExchange.Redis, where one is not enough.</summary>
    public const int PoolSize = 8;

    /// <summary>In the order in which they take turns. Redis has nothing like the creation of a section.</summary>
    public IReadOnlyList<PeerService> Services => (Client, Operation) switch
    {
        (_, PeerOperation.Create) => [PeerService.Checkpoint],
        (_, PeerOperation.Memory) => [PeerService.Checkpoint, PeerService.Redis],
        (PeerClient.C, _) when Setup == PeerSetup.Default => [PeerService.Checkpoint, PeerService.Redis, PeerService.RedisSocket],
        (PeerClient.DotNet, PeerOperation.SyncWrite) when Clients > 1 => [PeerService.Checkpoint, PeerService.Redis, PeerService.RedisPool],
        _ => [PeerService.Checkpoint, PeerService.Redis],
    };

    /// <summary>Those whose names begin so.</summary>
    /// <exception cref="FormatException">None does.</exception>
    public static IReadOnlyList<PeerRow> Of(string prefix)
    {
        var rows = All.Where(row => row.Name.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        return rows.Count > 0 ? rows : throw new FormatException($"no row begins with {prefix}; there are {string.Join(", ", All.Select(row => row.Name))}");
    }

    /// <summary>One client, and eight threads on one handle.</summary>
    public static PeerRow[] Writes(string prefix, PeerSetup setup, int kibibytes) =>
    [
        new($"{prefix}-sync-{kibibytes}k-1", PeerClient.C, PeerOperation.SyncWrite, kibibytes * 1024, 1) { Setup = setup },
        new($"{prefix}-sync-{kibibytes}k-8-threads", PeerClient.C, PeerOperation.SyncWrite, kibibytes * 1024, 8) { Setup = setup, SharesHandle = true },
    ];
}
