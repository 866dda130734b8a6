using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;
using Checkpoint.Actors.Dispatch;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Host.Journal;

/// <summary>
/// The journal in the file that the hosts of a machine share. What entities ask for gathers in this actor's mailbox, and one turn writes all of it in one
/// transaction, so that other hosts find the file free. A row that the unique key refuses fails nobody else's.
/// <code>
///   asked --> turn: changes, one transaction --> answered --> reads
///              `-- another host writes: the next turn; reads of other names go on; after busy-timeout the changes fail
/// </code>
/// A read sees every change that was asked for before it: an entity that starts anew must not take a number that its last run is about to write.
/// </summary>
public sealed class SqliteJournal : AsyncWriteJournal
{
    /// <summary>In the plugin's block; <c>on</c>: a row is on disk before it is confirmed. Content in a store needs the views and names that lead to it.</summary>
    public const string SyncKey = "sync";

    /// <summary>In one transaction: other hosts wait meanwhile.</summary>
    private const int ChangesMax = 256;

    private readonly IActorRef _self;
    private readonly Serialization _serialization;
    private readonly string _connectionString;
    private readonly bool _syncs;
    private readonly ConcurrentQueue<Work> _asked = new();
    private readonly List<Work> _changes = [];
    private readonly List<Work> _reads = [];
    private SqliteRows? _rows;
    private int _turnIsComing;

    /// <summary>How long what was asked waits for other hosts' transactions.</summary>
    private TimeSpan Patience { get; }

    /// <param name="config">The plugin's block: <c>connection-string</c>, whose time-out is how long a change waits for another host's.</param>
    public SqliteJournal(Config config)
    {
        _self = Self;
        _serialization = Context.System.Serialization;
        _connectionString = config.GetString("connection-string");
        _syncs = config.GetBoolean(SyncKey);
        Patience = TimeSpan.FromSeconds(new SqliteConnectionStringBuilder(_connectionString).DefaultTimeout);
    }

    public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        Ask(new Work<long>(persistenceId, isChange: false, rows => rows.Highest(persistenceId)));

    public override Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max, Action<IPersistentRepresentation> recoveryCallback) =>
        Ask(new Work<bool>(persistenceId, isChange: false, rows =>
        {
            foreach (var row in rows.Read(persistenceId, fromSequenceNr, toSequenceNr, max))
                recoveryCallback(new Persistent(
                    _serialization.Deserialize(row.Message, row.Serializer, row.Manifest), row.SequenceNumber, persistenceId, row.Manifest, writerGuid: row.Writer));
            return true;
        }));

    protected override Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        List<SqliteRow> rows = [.. messages.SelectMany(write => (IImmutableList<IPersistentRepresentation>)write.Payload).Select(RowOf)];
        return rows.Count == 0 ? Task.FromResult<IImmutableList<Exception>>(null!) : Ask(new Work<IImmutableList<Exception>>(rows[0].PersistenceId, isChange: true, file =>
        {
            file.Write(rows);
            return null!; // As Akka has it: none was rejected.
        }));
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        Ask(new Work<bool>(persistenceId, isChange: true, rows =>
        {
            rows.Delete(persistenceId, toSequenceNr);
            return true;
        }));

    protected override bool ReceivePluginInternal(object message)
    {
        if (message is not Turn)
            return false;
        Interlocked.Exchange(ref _turnIsComing, 0);
        while (_asked.TryDequeue(out var work))
            (work.IsChange ? _changes : _reads).Add(work);
        EntityThreads.StepAside();
        try
        {
            _rows ??= new SqliteRows(_connectionString, _syncs);
            WriteChanges(_rows);
            AnswerReads(_rows);
        }
        catch (SqliteException e) // The file, not one name's row. The next turn opens it anew; what was begun is rolled back.
        {
            CloseFile();
            Fail(e, longerThan: e.SqliteErrorCode == SqliteRows.IsBusy ? Patience : TimeSpan.Zero);
        }

        if (_changes.Count + _reads.Count > 0)
            CallTurn();
        return true;
    }

    protected override void PostStop()
    {
        CloseFile();
        while (_asked.TryDequeue(out var work))
            _reads.Add(work);
        Fail(new ObjectDisposedException(nameof(SqliteJournal)), longerThan: TimeSpan.Zero);
        base.PostStop();
    }

    private SqliteRow RowOf(IPersistentRepresentation message)
    {
        var serializer = _serialization.FindSerializerFor(message.Payload);
        return new SqliteRow(
            message.PersistenceId,
            message.SequenceNr,
            serializer.ToBinary(message.Payload),
            Akka.Serialization.Serialization.ManifestFor(serializer, message.Payload),
            serializer.Identifier,
            message.WriterGuid);
    }

    private Task<T> Ask<T>(Work<T> work)
    {
        _asked.Enqueue(work);
        CallTurn();
        return work.Answer;
    }

    private void CallTurn()
    {
        if (Interlocked.Exchange(ref _turnIsComing, 1) == 0)
            _self.Tell(Turn.Instance, ActorRefs.NoSender);
    }

    private void WriteChanges(SqliteRows rows)
    {
        if (_changes.Count == 0)
            return;
        if (!rows.TryBegin())
        {
            Fail(new SqliteException($"other processes have been writing to the journal for {Patience.TotalSeconds:0} s", SqliteRows.IsBusy), longerThan: Patience);
            return;
        }

        var written = _changes.Take(ChangesMax).ToList();
        written.ForEach(change => change.Do(rows));
        rows.Commit();
        _changes.RemoveRange(0, written.Count);
        written.ForEach(change => change.Reply());
    }

    private void AnswerReads(SqliteRows rows)
    {
        var changing = _changes.Select(change => change.PersistenceId).ToHashSet();
        var free = _reads.Where(read => !changing.Contains(read.PersistenceId)).ToList();
        foreach (var read in free)
        {
            read.Do(rows);
            _reads.Remove(read);
            read.Reply();
        }
    }

    private void Fail(Exception failure, TimeSpan longerThan)
    {
        var failed = _changes.Concat(_reads).Where(work => work.Age >= longerThan).ToList();
        _changes.RemoveAll(failed.Contains);
        _reads.RemoveAll(failed.Contains);
        failed.ForEach(work => work.Fail(failure));
    }

    private void CloseFile()
    {
        _rows?.Dispose();
        _rows = null;
    }

    private sealed record Turn : INoSerializationVerificationNeeded
    {
        public static readonly Turn Instance = new();
    }

    private abstract class Work(string persistenceId, bool isChange)
    {
        private readonly long _since = TimeProvider.System.GetTimestamp();

        public string PersistenceId => persistenceId;

        public bool IsChange => isChange;

        public TimeSpan Age => TimeProvider.System.GetElapsedTime(_since);

        /// <summary>Throws what is the file's failure. A row that the unique key refuses and an event that nobody can read are this one's own.</summary>
        public abstract void Do(SqliteRows rows);

        /// <summary>For changes after the commit.</summary>
        public abstract void Reply();

        public abstract void Fail(Exception failure);
    }

    private sealed class Work<T>(string persistenceId, bool isChange, Func<SqliteRows, T> what) : Work(persistenceId, isChange)
    {
        private readonly TaskCompletionSource<T> _answer = new();
        private T? _result;
        private Exception? _refused;

        public Task<T> Answer => _answer.Task;

        public override void Do(SqliteRows rows)
        {
            _refused = null; // It may have been tried before, in a transaction that came to nothing.
            try
            {
                _result = what(rows);
            }
            catch (Exception e) when (IsChange ? e is SqliteException { SqliteErrorCode: SqliteRows.Constraint } : e is not SqliteException)
            {
                _refused = e;
            }
        }

        public override void Reply()
        {
            if (_refused is null)
                _answer.TrySetResult(_result!);
            else
                _answer.TrySetException(_refused);
        }

        public override void Fail(Exception failure) => _answer.TrySetException(failure);
    }
}
