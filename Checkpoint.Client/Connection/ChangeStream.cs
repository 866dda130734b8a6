using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>One subscription to a handle's changes: told to track, read with credit, told to stop.</summary>
internal sealed class ChangeStream(CallDoor door, ulong handle, IncarnationId incarnation, ChangeGate gate) : ICheckpointChanges
{
    /// <summary>Updates held for a slow reader. Above what a session leaves unconfirmed, so what comes always fits.</summary>
    private const int UpdatesMax = 4096;

    /// <summary>Updates consumed before the session is told so: one message for many.</summary>
    private const int CreditBatch = 32;

    /// <summary>Of this no host knows what came after it, so who goes on from there is told a gap.</summary>
    private const long BeforeAll = -1;

    private readonly ChangeReader _reader = new(UpdatesMax);

    /// <summary>Of the last message; those before <see cref="_next"/> have been told.</summary>
    private IReadOnlyList<CheckpointChange> _changes = [];

    private int _next;

    /// <summary>Of the last message: when all of it has been told, so has everything up to there.</summary>
    private long _end;

    private long _toldTo;
    private int _consumed;
    private int _isDisposed;

    public SectionPosition Position => new(incarnation, _toldTo);

    /// <summary>Everything that is told from the subscription on, in order; it ends with a <see cref="CheckpointException"/> when nothing will follow.</summary>
    public ChannelReader<SessionProtocol.IMessage> Updates => _reader.Reader;

    /// <summary>For a reader of <see cref="Updates"/>, who does not count positions.</summary>
    public ValueTask BeginAsync(CancellationToken cancel) => BeginAsync(async () => await door.CallAsync(new SessionProtocol.Track(handle, true), cancel).ConfigureAwait(false));

    /// <param name="after">Null: from now on.</param>
    public ValueTask BeginAsync(SectionPosition? after, CancellationToken cancel) => BeginAsync(async () =>
    {
        var isKnown = after is null || after.Value.Incarnation == incarnation;
        var track = new SessionProtocol.TrackFrom(handle, isKnown ? after?.Sequence : null);
        var tracked = await door.CallAsync<SessionProtocol.Tracked>(track, cancel).ConfigureAwait(false);
        if (isKnown && tracked.Missed is { } missed)
            Take(FromMissed(missed), tracked.Position);
        else
            Take([CheckpointChange.Gap(tracked.Position)], tracked.Position);
        _toldTo = _changes.Count == 0 ? tracked.Position : isKnown && after is { } known ? known.Sequence : BeforeAll;
    });

    /// <summary>For a reader of <see cref="Updates"/> that counts positions itself.</summary>
    /// <param name="ask">Makes the call.</param>
    public async ValueTask<SessionProtocol.Tracked> BeginAtAsync(
        Func<SessionProtocol.Command, Task<SessionProtocol.Answer>> ask, long? after)
    {
        SessionProtocol.Tracked tracked = null!;
        var track = new SessionProtocol.TrackFrom(handle, after);
        await BeginAsync(async () => tracked = CallDoor.Expect<SessionProtocol.Tracked>(await ask(track).ConfigureAwait(false)))
            .ConfigureAwait(false);
        return tracked;
    }

    public void GiveCredit(int updates) => door.Connection.GiveCredit(handle, updates);

    public IAsyncEnumerator<CheckpointChange> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        ReadAsync(cancellationToken).GetAsyncEnumerator(CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;
        door.Connection.Unsubscribe(handle, _reader);
        _reader.End(null);
        await door.TryCallAsync(new SessionProtocol.Track(handle, false), CancellationToken.None).ConfigureAwait(false);
        gate.Leave();
    }

    private async ValueTask BeginAsync(Func<Task> track)
    {
        gate.Enter();
        try
        {
            door.Connection.Subscribe(handle, _reader);
            await track().ConfigureAwait(false);
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async IAsyncEnumerable<CheckpointChange> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        while (true)
        {
            while (_next < _changes.Count)
                yield return Next();
            if (!await Updates.WaitToReadAsync(cancel).ConfigureAwait(false))
                yield break;
            if (Updates.TryRead(out var update))
                Take(update);
        }
    }

    /// <summary>Several changes may share a position: it has been reached with the last of them.</summary>
    private CheckpointChange Next()
    {
        var change = _changes[_next++];
        if (_next == _changes.Count)
            _toldTo = _end;
        else if (_changes[_next].Position > change.Position)
            _toldTo = change.Position;
        return change;
    }

    private void Take(SessionProtocol.IMessage update)
    {
        switch (update)
        {
            case SessionProtocol.Changed changed:
                Take([.. changed.Changes.Select(change => Told(change, changed.Position))], changed.Position);
                break;
            case CaughtUp caughtUp:
                Take(FromMissed(caughtUp.Missed), caughtUp.Position);
                break;
            case SessionProtocol.Gap gap:
                Take([CheckpointChange.Gap(gap.Position)], gap.Position);
                break;
            default:
                throw new InvalidOperationException($"{update.GetType().Name} is no change");
        }

        if (++_consumed < CreditBatch && Updates.Count > 0)
            return;
        GiveCredit(_consumed);
        _consumed = 0;
    }

    private void Take(IReadOnlyList<CheckpointChange> changes, long position) => (_changes, _next, _end) = (changes, 0, position);

    private static CheckpointChange[] FromMissed(IReadOnlyList<MissedChange> missed) =>
        [.. missed.OrderBy(one => one.Position).Select(one => Told(one.Change, one.Position))];

    private static CheckpointChange Told(SectionChange change, long position) => new(change.Kind, change.Id, change.Offset, change.Size, position);
}
