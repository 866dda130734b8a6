using Akka.Event;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Store;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>Opens a host's store, checks it against the journal before the host joins, and closes it when the host stops.</summary>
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

        if (StoreRules.WhyNeedsNewId(_opened.Contents!.Metadata, node, newest) is { } why)
        {
            log.Warning("The store in {0} gets a new id, because it was rolled back or copied: {1}.", _path, why);
            _opened = _opened.WithNewId(node);
        }

        var checkpoints = _opened.Contents!.Checkpoints;
        log.Info(
            "Read {0} checkpoints with {1} sections from the store in {2:0.000} s.",
            checkpoints.Count,
            checkpoints.Sum(checkpoint => (long)checkpoint.Table.Count),
            clock.GetElapsedTime(began).TotalSeconds);
        return new(_path, _opened.Store, _opened.Contents, memory);
    }
}
