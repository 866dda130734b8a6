namespace Checkpoint.Host.Relay;

/// <summary>
/// Lets only a few clients connect to a host at a time. All clients of a lost host return at once, and hundreds of TLS handshakes side by side
/// would all time out. The newest client goes first: libraries give up after a few seconds and connect again, so in the order of arrival
/// every handshake would be for a client that has gone. Thread-safe.
/// </summary>
internal sealed class HandshakeTurns
{
    public const int AtOnce = 4;

    private readonly LinkedList<ManualResetEventSlim> _waiting = [];
    private int _running;

    /// <returns>False if the time is over. Otherwise <see cref="Release"/> must follow.</returns>
    public bool Wait(TimeSpan limit)
    {
        using var turn = new ManualResetEventSlim(initialState: false, spinCount: 0);
        lock (_waiting)
        {
            if (_running < AtOnce)
            {
                _running++;
                return true;
            }

            _waiting.AddFirst(turn);
        }

        turn.Wait(limit > TimeSpan.Zero ? limit : TimeSpan.Zero);
        lock (_waiting)
        {
            _waiting.Remove(turn);
            return turn.IsSet;
        }
    }

    public void Release()
    {
        lock (_waiting)
        {
            if (_waiting.First is not { } newest)
            {
                _running--;
                return;
            }

            _waiting.Remove(newest);
            newest.Value.Set();
        }
    }
}
