using Akka.Event;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Store;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Journal;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>Opens a host's store, checks it against the journal before the host joins, and closes it when the host stops.</summary>
internal sealed class HostStore(HostConfiguration configuration, ILoggingAdapter log, TimeProvider clock) : IDisposable
{
    /// <summary>A file that names the last run that stopped with this store.</summary>
    private const string StoppedName = "stopped";

    private readonly string _path = configuration.Options.StoreDirectory;
    private StoreDirectory? _opened;
    private StoreCopies? _copies;

    /// <summary>The hosts of the newest view that are known to have stopped, even if their addresses cannot be asked.</summary>
    public IReadOnlyList<HostId> Predecessors { get; private set; } = [];

    /// <summary>
    /// The host is a cluster of its own, with the journal in its locked directory. A copy of that directory has a journal of its own, so
    /// the store's last host was an earlier run of this one, whatever its name and address were.
    /// </summary>
    private bool IsSelfContained => configuration.Seeds.Count == 1
        && configuration.Options.Journal is { IsSqlite: true, File: var file }
        && Path.GetDirectoryName(file) == Path.TrimEndingDirectorySeparator(configuration.Options.DataDirectory);

    /// <param name="views">Those of the journal, the oldest first.</param>
    /// <returns>Null if the configuration asks for none.</returns>
    /// <exception cref="StartFailedException">The host cannot start with it.</exception>
    public async Task<NodeStore?> OpenAsync(IReadOnlyList<View> views, HostId self, JoinChecks checks)
    {
        if (!configuration.Node.Machine.Levels.AnySaved)
        {
            if (File.Exists(Path.Combine(_path, StoreFile.Name)))
                log.Warning("The store in {0} is not used: checkpoint.store saves no name. 'checkpoint export --store' reads it.", _path);
            return null;
        }

        try
        {
            return await LoadAsync(views, self, checks);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new StartFailedException($"the store in {_path} cannot be used: {e.Message}", e is NotSupportedException ? ExitCode.BadConfiguration : ExitCode.StartFailed);
        }
    }

    /// <summary>Call it after the actor system has ended.</summary>
    public void MarkStopped(HostId self)
    {
        _copies?.RecordOrigin();
        try
        {
            if (_opened is not null)
                File.WriteAllText(Path.Combine(_path, StoppedName), self.ToString());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.Warning("The stop cannot be recorded in {0}: {1}", _path, e.Message);
        }
    }

    public void Dispose() => _opened?.Dispose();

    private async Task<NodeStore> LoadAsync(IReadOnlyList<View> views, HostId self, JoinChecks checks)
    {
        var newest = views is [.., var last] ? last : null;
        var (node, began) = (configuration.Options.NodeName, clock.GetTimestamp());
        var memory = new ContentMemory { PartsMax = configuration.Node.Pool.Count };
        _opened = StoreDirectory.Open(_path, node, memory, line => log.Warning("{0}", line));
        if (StoreRules.WasIgnored(_opened.Contents!, node, views))
            _opened = MoveAside(_opened, memory);
        var found = _opened.Contents!.Metadata;

        // Only one process has an address, so there a store of another name is the original and not a copy.
        var required = StoreRules.Required(found, newest);
        var isOnlyHost = IsSelfContained && newest?.Hosts is [var only] && only == required?.Host;
        var metadata = isOnlyHost || required?.Host.Address == self.Address ? found with { Node = node } : found;
        if (StoreRules.Refusal(_opened.Contents, newest) is { } refusal)
            throw Refuse($"does not belong to this journal: {refusal}. Check that checkpoint.journal names the right one, and that its disk "
                + "is mounted. Only if it is lost for good, see \"Start a new cluster from the stores\" in TROUBLESHOOTING.md");
        if (metadata.Node != node && required is not null && !await checks.IsClusterRunningAsync())
            throw Refuse($"is that of {found.Node} at {required.Host.Address}, and the restore needs it. Start with checkpoint.node-name = "
                + $"{found.Node}; the name can change at a later start. If this is a copy, start {found.Node} first");

        var why = _opened.WhyOlder ?? StoreRules.WhyNeedsNewId(metadata, node, newest);
        var copies = new StoreCopies(_path, node, self, newest, log, clock);
        copies.ExportIfCopy(_opened.Contents, why);
        copies.RecordOrigin();
        _copies = copies;
        if (why is not null)
        {
            log.Warning("The store in {0} gets a new id, because it is an older copy or another node's: {1}.", _path, why);
            metadata = (_opened.WhyOlder is null ? metadata : StoreRules.WithoutLastCommits(metadata)) with { Id = Guid.NewGuid(), Node = node };
        }

        if (metadata != found)
            _opened = _opened.With(metadata);
        if (Path.Combine(_path, StoppedName) is var marker && File.Exists(marker) && File.ReadAllText(marker) == required?.Host.ToString())
            Predecessors = [required.Host];
        if (isOnlyHost)
            Predecessors = newest!.Hosts;
        if (configuration.Options.HostsMoveTogether && newest?.Hosts.Any(host => host.Address == self.Address) == false)
            Predecessors = [.. newest.Hosts.Where(host => !configuration.Seeds.Any(seed => HostIds.Of(seed) == host.Address))];

        if (configuration.Options.Journal is { IsSqlite: true } journal && !configuration.Node.Machine.Levels.AnyFsync)
            _opened.Rows.BeforeCommit = () => SqliteConnections.SyncLog(journal.File);

        var checkpoints = _opened.Contents!.Checkpoints;
        log.Info(
            "Read {0} checkpoints with {1} sections from the store in {2:0.000} s.",
            checkpoints.Count,
            checkpoints.Sum(checkpoint => (long)checkpoint.Table.Count),
            clock.GetElapsedTime(began).TotalSeconds);
        return new(_path, _opened.Store, _opened.Contents, memory);
    }

    /// <summary>The stale content must be neither restored nor erased.</summary>
    /// <returns>An empty store.</returns>
    private StoreDirectory MoveAside(StoreDirectory opened, ContentMemory memory)
    {
        var found = opened.Contents!.Metadata;
        opened.Contents.Release();
        opened.Dispose();
        _opened = null;
        var aside = Directory.CreateDirectory(Path.Combine(_path, $"unused-{found.Id:N}-{found.WrittenInView}")).FullName;
        foreach (var file in Directory.GetFiles(_path))
            File.Move(file, Path.Combine(aside, Path.GetFileName(file)));
        log.Warning("A store that this cluster has not used is moved to {0}. 'checkpoint export --store' reads it.", aside);
        return StoreDirectory.Open(_path, configuration.Options.NodeName, memory, line => log.Warning("{0}", line));
    }

    private StartFailedException Refuse(string why)
    {
        _opened!.Contents!.Release();
        return new StartFailedException($"the store in {_path} {why}", ExitCode.BadConfiguration);
    }
}
