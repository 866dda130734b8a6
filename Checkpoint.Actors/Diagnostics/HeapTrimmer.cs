namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Makes malloc return free memory to the system after much content was deleted. A freed block returns its whole pages at once, but not the
/// pages that it shares with its neighbours. Not thread-safe.
/// </summary>
/// <param name="trim">Trims the heap. Called on the sampling thread.</param>
public sealed class HeapTrimmer(Action trim)
{
    /// <summary>Trimming locks malloc, which is not worth it for less.</summary>
    public const long BytesMin = 32L * 1024 * 1024;

    private long _peak;
    private long _last;

    /// <summary>Trims when the content has shrunk by a quarter and has stopped shrinking.</summary>
    public void Sample(long contentBytes)
    {
        var isShrinking = contentBytes < _last;
        (_peak, _last) = (Math.Max(_peak, contentBytes), contentBytes);
        if (isShrinking || _peak - contentBytes < Math.Max(BytesMin, _peak / 4))
            return;
        _peak = contentBytes;
        trim();
    }
}
