namespace Checkpoint.Caching;

/// <summary>
/// Decides when a census lists all checkpoints again, which it needs only to find new caches. Writers wait for a listing, and its cost
/// grows with the number of checkpoints.
/// </summary>
internal sealed class ListingPace
{
    /// <summary>A listing of this many checkpoints takes about as long as the question for the size of one cache.</summary>
    private const int RowsPerQuestion = 500;

    private int _skipsLeft;
    private long _restBytes;

    public bool IsDue => _skipsLeft == 0;

    /// <param name="caches">Those that were found, including the own one.</param>
    /// <param name="restBytes">The memory that they do not explain.</param>
    public void Listed(int rows, int caches, long restBytes)
    {
        _skipsLeft = rows / (RowsPerQuestion * caches);
        _restBytes = restBytes;
    }

    /// <returns>False if a listing is due, or if the rest has grown, because an unknown cache may have taken that memory.</returns>
    public bool TrySkip(long restBytes, long stepBytes)
    {
        if (IsDue || restBytes - _restBytes > stepBytes)
            return false;
        _skipsLeft--;
        return true;
    }
}
