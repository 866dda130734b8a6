using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;

namespace Checkpoint.Host.Journal;

/// <summary>
/// An Akka.Persistence journal that keeps each persistence id in one register. Compare-and-set is the fence: a row is refused unless its
/// number is above all earlier ones. A read sees every change of its id that was asked for before it.
/// </summary>
public sealed class RegisterJournal : AsyncWriteJournal
{
    /// <summary>Each lost race means that another writer has succeeded.</summary>
    private const int RacesMax = 32;
    private const int KnownMax = 1024;

    private readonly IRegisters _registers;
    private readonly Serialization _serialization = Context.System.Serialization;
    private readonly Lock _gate = new();

    /// <summary>For each id with changes in flight, the last of them.</summary>
    private readonly Dictionary<string, Task> _changes = [];

    /// <summary>
    /// Cached registers. A write tries these first, because on a backup a read after a recent write waits for up to one tick.
    /// </summary>
    private readonly Dictionary<string, Register> _known = [];

    /// <param name="config">The plugin's block: <c>registers</c> is <c>views</c> or <c>entities</c>.</param>
    public RegisterJournal(Config config)
    {
        var all = SystemRegisters.Of(Context.System);
        _registers = config.GetString("registers") == "views" ? all.Views : all.Entities;
    }

    public override async Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        (await ReadAsync(persistenceId).ConfigureAwait(false)).Highest;

    public override async Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max, Action<IPersistentRepresentation> recoveryCallback)
    {
        // Akka has just read the highest number, and replays up to that.
        var rows = Known(persistenceId) is { } known && RegisterRows.Decode(persistenceId, known.Value) is var last && last.Highest == toSequenceNr
            ? last.Rows
            : (await ReadAsync(persistenceId).ConfigureAwait(false)).Rows;
        foreach (var row in rows.Where(row => row.Sequence >= fromSequenceNr && row.Sequence <= toSequenceNr).Take((int)Math.Min(max, int.MaxValue)))
            recoveryCallback(new Persistent(_serialization.Deserialize(row.Message.ToArray(), row.Serializer, row.Manifest), row.Sequence, persistenceId, row.Manifest));
    }

    /// <summary>All messages of one call are of one persistence id.</summary>
    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        List<IPersistentRepresentation> events = [.. messages.SelectMany(write => (IImmutableList<IPersistentRepresentation>)write.Payload)];
        if (events is not [{ PersistenceId: var id, SequenceNr: var first }, ..])
            return null!;
        var added = events.ConvertAll(RowOf);
        if (!await ChangeAsync(id, before => before.Highest < first ? new(added[^1].Sequence, [.. before.Rows, .. added]) : null).ConfigureAwait(false))
            throw new RegisterException($"row {first} of {id} is late: another run has written it");
        return null!; // To Akka, null means that no write was rejected.
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) => ChangeAsync(
        persistenceId,
        before => before.Rows is [var oldest, ..] && oldest.Sequence <= toSequenceNr ? before with { Rows = [.. before.Rows.Where(row => row.Sequence > toSequenceNr)] } : null);

    private RegisterRows.Row RowOf(IPersistentRepresentation message)
    {
        var serializer = _serialization.FindSerializerFor(message.Payload);
        return new(message.SequenceNr, serializer.Identifier, Serialization.ManifestFor(serializer, message.Payload), serializer.ToBinary(message.Payload));
    }

    private async Task<RegisterRows> ReadAsync(string id)
    {
        Task before;
        lock (_gate)
            before = _changes.GetValueOrDefault(id, Task.CompletedTask);
        await before.ConfigureAwait(false);
        var register = await _registers.ReadAsync(id).ConfigureAwait(false);
        Remember(id, register);
        return RegisterRows.Decode(id, register.Value);
    }

    private async Task<bool> TryWriteAsync(string id, Register register, RegisterRows rows)
    {
        if (await register.TryReplaceAsync(rows.Encode(), mayExpire: rows.Rows.Count == 0).ConfigureAwait(false) is not { } written)
            return false;
        Remember(id, written);
        return true;
    }

    private Register? Known(string id)
    {
        lock (_gate)
            return _known.GetValueOrDefault(id);
    }

    private void Remember(string id, Register register)
    {
        lock (_gate)
        {
            if (_known.Count >= KnownMax)
                _known.Clear();
            _known[id] = register;
        }
    }

    /// <param name="change">Returns null to leave the rows as they are.</param>
    /// <returns>False if it did.</returns>
    private async Task<bool> ChangeAsync(string id, Func<RegisterRows, RegisterRows?> change)
    {
        var over = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task before;
        lock (_gate)
            (before, _changes[id]) = (_changes.GetValueOrDefault(id, Task.CompletedTask), over.Task);
        try
        {
            await before.ConfigureAwait(false);
            if (Known(id) is { } known && change(RegisterRows.Decode(id, known.Value)) is { } guess && await TryWriteAsync(id, known, guess).ConfigureAwait(false))
                return true;
            for (var race = 0; race < RacesMax; race++)
            {
                var register = await _registers.ReadAsync(id).ConfigureAwait(false);
                if (change(RegisterRows.Decode(id, register.Value)) is not { } after)
                    return false;
                if (await TryWriteAsync(id, register, after).ConfigureAwait(false))
                    return true;
            }

            throw new RegisterException($"{id} was changed by others {RacesMax} times in a row");
        }
        finally
        {
            lock (_gate)
                if (_changes[id] == over.Task)
                    _changes.Remove(id);
            over.SetResult();
        }
    }
}
