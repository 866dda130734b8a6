using System.Buffers.Binary;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Checkpoint.Actors.Node;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Journal;

/// <summary>The journal operations for probing seeds. A host's startup row is the one that <see cref="JournalWarmUp"/> writes.</summary>
/// <param name="address">This host's.</param>
/// <param name="oneTry">How long one read or write may take before it is tried again.</param>
public sealed class SeedJournal(ActorSystem system, string address, TimeSpan oneTry, TimeProvider clock) : ISeedJournal
{
    internal const string Plugin = "akka.persistence.journal.views";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    public Task<IReadOnlyList<View>> ViewsAsync(CancellationToken cancel) => JournalViews.ReadAsync(system, oneTry, clock, cancel);

    public Task WriteStartupRowAsync(CancellationToken cancel) =>
        JournalWarmUp.RunAsync(system, Plugin, address, oneTry, clock, Failed, cancel);

    public async Task<long?> ReadStartupUidAsync(string other, CancellationToken cancel)
    {
        while (true)
        {
            var read = new TaskCompletionSource<long?>(TaskCreationOptions.RunContinuationsAsynchronously);
            var reader = system.ActorOf(Props.Create(() => new Reader(JournalWarmUp.IdOf(Plugin, other), read)));
            try
            {
                return await read.Task.WaitAsync(oneTry, clock, cancel);
            }
            catch (Exception e) when (!cancel.IsCancellationRequested) // The exception's type depends on the database driver.
            {
                Failed(e.Message);
            }
            finally
            {
                system.Stop(reader);
            }

            await Task.Delay(Pause, clock, cancel);
        }
    }

    /// <summary>The agent already reports an unavailable journal.</summary>
    private void Failed(string why) => system.Log.Debug("the journal has not answered a question about the seeds: {0}", why);

    private sealed class Reader : ReceivePersistentActor
    {
        private readonly TaskCompletionSource<long?> _read;
        private long? _uid;

        public Reader(string persistenceId, TaskCompletionSource<long?> read)
        {
            (PersistenceId, JournalPluginId, _read) = (persistenceId, Plugin, read);
            Recover<byte[]>(row => _uid = row.Length == sizeof(long) ? BinaryPrimitives.ReadInt64LittleEndian(row) : 0);
            Recover<RecoveryCompleted>(_ => read.TrySetResult(_uid));
        }

        public override string PersistenceId { get; }

        protected override void OnRecoveryFailure(Exception reason, object? message = null) => _read.TrySetException(reason);
    }
}
