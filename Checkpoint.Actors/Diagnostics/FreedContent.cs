namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Has malloc give its free memory back after much content has gone. A freed block returns its whole pages at once, but not those that it shares with
/// its neighbours. One thread looks.
/// </summary>
/// <param name="giveBack">Called on that thread.</param>
public sealed class FreedContent(Action giveBack)
{
    /// <summary>Less is not worth the time for which malloc is locked.</summary>
    public const long BytesMin = 32L * 1024 * 1024;

    private long _peak;
    private long _last;

    /// <summary>Acts when the content has shrunk by a quarter, and shrinks no further.</summary>
    public void Look(long contentBytes)
    {
        var isShrinking = contentBytes < _last;
        (_peak, _last) = (Math.Max(_peak, contentBytes), contentBytes);
        if (isShrinking || _peak - contentBytes < Math.Max(BytesMin, _peak / 4))
            return;
        _peak = contentBytes;
        giveBack();
    }
}
