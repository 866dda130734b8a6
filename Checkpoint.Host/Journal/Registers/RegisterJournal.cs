using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;

namespace Checkpoint.Host.Journal;

/// <summary>
/// An Akka.Persistence journal that keeps each persistence id in one register. Compare-and-set is the fence: a row is refused unless its number is above all
/// earlier ones. A read sees every change of its id that was asked for before it.
/// </summary>
public sealed class RegisterJournal : AsyncWriteJournal
{
    /// <summary>Each lost race means that another writer has succeeded.</summary>
    private const int RacesMax = 32;

    private readonly IRegisters _registers;
    private readonly Serialization _serialization = Context.System.Serialization;
    private readonly Lock _gate = new();

    /// <summary>The last change of each id that has one under way.</summary>
    private readonly Dictionary<string, Task> _changes = [];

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
        var rows = (await ReadAsync(persistenceId).ConfigureAwait(false)).Rows;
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
        await ChangeAsync(id, before => before.Highest < first
            ? new(added[^1].Sequence, [.. before.Rows, .. added])
            : throw new RegisterException($"{id} has rows up to {before.Highest}, so row {first} is late: another run has written them")).ConfigureAwait(false);
        return null!; // As Akka has it: none was rejected.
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
        return RegisterRows.Decode(id, (await _registers.ReadAsync(id).ConfigureAwait(false)).Value);
    }

    /// <param name="change">Returns null to leave the rows as they are.</param>
    private async Task ChangeAsync(string id, Func<RegisterRows, RegisterRows?> change)
    {
        var over = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task before;
        lock (_gate)
            (before, _changes[id]) = (_changes.GetValueOrDefault(id, Task.CompletedTask), over.Task);
        try
        {
            await before.ConfigureAwait(false);
            for (var race = 0; race < RacesMax; race++)
            {
                var register = await _registers.ReadAsync(id).ConfigureAwait(false);
                if (change(RegisterRows.Decode(id, register.Value)) is not { } after
                    || await register.TryReplaceAsync(after.Encode(), mayExpire: after.Rows.Count == 0).ConfigureAwait(false))
                    return;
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
