namespace Checkpoint.Redis;

/// <summary>
/// Keeps the waiters of other hosts from starving. The primary hears of each element first, so its waiters would win every race. A host
/// whose waiter keeps losing therefore asks for a turn, and the others give it a head start on the next element. Pure.
/// </summary>
internal sealed class HostTurns
{
    public const int LossesBeforeAsking = 3;

    private const long HeadStart = 10 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Beyond this, all are forgotten. A host that still loses asks again.</summary>
    private const int KeysMax = 256;

    private readonly Dictionary<SectionId, Turn> _turns = [];

    public void OnAsked(SectionId key, int losses)
    {
        if (_turns.Count == KeysMax)
            _turns.Clear();
        _turns.TryAdd(key, new());
        _turns[key].Losses = Math.Max(_turns[key].Losses, losses);
    }

    /// <summary>A key may have got an element. The host whose waiter has lost most often goes first.</summary>
    public void OnChanged(SectionId key, int ownLosses, long now)
    {
        if (_turns.GetValueOrDefault(key) is not { Losses: > 0 } turn)
            return;
        if (turn.Losses > ownLosses)
            turn.Until = now + HeadStart;
        turn.Losses = 0;
    }

    /// <summary>The element has been taken, so the head start need not delay the next one.</summary>
    public void OnEmptied(SectionId key) => _turns.GetValueOrDefault(key)?.Until = long.MinValue;

    /// <summary>From when on the waiters of this host may look at a key.</summary>
    public long FreeAt(SectionId key) => _turns.GetValueOrDefault(key)?.Until ?? long.MinValue;

    private sealed class Turn
    {
        /// <summary>The most that a host has named since the last change.</summary>
        public int Losses { get; set; }

        public long Until { get; set; } = long.MinValue;
    }
}
