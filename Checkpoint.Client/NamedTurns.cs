using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>
/// Whoever wants the same section within one client takes turns here: they have one session, and the service could not tell them apart.
/// </summary>
internal sealed class NamedTurns
{
    private readonly Dictionary<SectionId, Turn> _turns = [];

    /// <summary>Dispose of what it returns to let the next one go on.</summary>
    public async Task<IDisposable> WaitAsync(SectionId section, CancellationToken cancel)
    {
        Turn? turn;
        lock (_turns)
        {
            if (!_turns.TryGetValue(section, out turn))
                _turns.Add(section, turn = new Turn(this, section));
            turn.Users++;
        }

        try
        {
            await turn.Free.WaitAsync(cancel).ConfigureAwait(false);
            return turn;
        }
        catch (OperationCanceledException)
        {
            Leave(turn);
            throw;
        }
    }

    private void Leave(Turn turn)
    {
        lock (_turns)
            if (--turn.Users == 0)
                _turns.Remove(turn.Section);
    }

    private sealed class Turn(NamedTurns turns, SectionId section) : IDisposable
    {
        public SemaphoreSlim Free { get; } = new(1);

        public SectionId Section => section;

        /// <summary>Who has the turn, and who waits for it.</summary>
        public int Users { get; set; }

        public void Dispose()
        {
            Free.Release();
            turns.Leave(this);
        }
    }
}
