using Akka.Event;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Saving;
using Checkpoint.Actors.Storage;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>The store of one run of a host: read and compared with the journal before the host joins, and closed when the run is over.</summary>
internal sealed class HostStore(HostConfiguration configuration, ILoggingAdapter log, TimeProvider clock) : IDisposable
{
    private readonly string _path = configuration.Options.StoreDirectory;
    private StoreDirectory? _opened;

    /// <param name="newest">The journal's newest view.</param>
    /// <returns>Null if the configuration asks for none.</returns>
    /// <exception cref="StartFailedException">The host cannot start with it.</exception>
    public NodeStore? Open(View? newest)
    {
        if (!configuration.Node.Machine.Levels.AnySaved)
        {
            if (File.Exists(Path.Combine(_path, StoreFile.Name)))
                log.Warning("The store in {0} is not used: checkpoint.store saves no name. 'checkpoint export --store' reads it.", _path);
            return null;
        }

        try
        {
            return Load(newest);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new StartFailedException($"the store in {_path} cannot be used: {e.Message}", e is NotSupportedException ? ExitCode.BadConfiguration : ExitCode.StartFailed);
        }
    }

    public void Dispose() => _opened?.Dispose();

    private NodeStore Load(View? newest)
    {
        var (node, began) = (configuration.Options.NodeName, clock.GetTimestamp());
        var memory = new ContentMemory { PartsMax = configuration.Node.Pool.Count };
        _opened = StoreDirectory.Open(_path, node, memory, line => log.Warning("{0}", line));
        if (StoreRules.Refusal(_opened.Contents!, newest) is { } refusal)
        {
            _opened.Contents!.Release();
            throw new StartFailedException(
                $"the store in {_path} does not belong to this journal: {refusal}. Bring back its journal; or save the content with 'checkpoint export --store', and move the store away",
                ExitCode.BadConfiguration);
        }

        if (StoreRules.WhyAnother(_opened.Contents!.Standing, node, newest) is { } why)
        {
            log.Warning("The store in {0} counts as another store: {1}.", _path, why);
            _opened = _opened.Renamed(node);
        }

        var copies = _opened.Contents!.Copies;
        log.Info("Read {0} checkpoints with {1} sections from the store in {2:0.000} s.", copies.Count, copies.Sum(copy => (long)copy.Table.Count), clock.GetElapsedTime(began).TotalSeconds);
        return new(_path, _opened.Store, _opened.Contents, memory);
    }
}
