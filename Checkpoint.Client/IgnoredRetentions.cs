using System.Collections.Concurrent;

namespace Checkpoint.Client;

/// <summary>Lets a client warn only once when its opens name a shorter retention than their checkpoint has.</summary>
internal sealed class IgnoredRetentions
{
    private const int RememberedMax = 1024;

    private readonly ConcurrentDictionary<(IncarnationId Incarnation, TimeSpan Wanted), bool> _warned = new();

    /// <summary>The retention of the creation is no news: somebody has raised it on purpose since.</summary>
    public bool IsNews(ICheckpoint opened, TimeSpan wanted)
    {
        if (opened.Attributes.Retention == wanted)
            return false;
        if (_warned.Count >= RememberedMax)
            _warned.Clear();
        return _warned.TryAdd((opened.Incarnation, wanted), true);
    }
}
