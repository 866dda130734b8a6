using System.Buffers.Binary;
using Akka.Actor;
using Akka.Persistence;
using Akka.Remote;
using Checkpoint.Host.Configuration;

namespace Checkpoint.Host.Journal;

/// <summary>
/// Uses a journal plugin instance once: recovery, a write, and the deletion of earlier rows. The first use costs one to five
/// seconds (tables, compiled queries), which no client should wait for. Leaves one row for each host address, with the uid of its run, and on PostgreSQL
/// the <see cref="PostgreSqlFence"/>.
/// </summary>
public static class JournalWarmUp
{
    /// <summary>Before the next try of a journal that refused at once.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Tries until it has worked: a journal that is away, locked, or whose plugin lost what it was asked while it could not initialize itself (the asker
    /// waits 30 s for it in vain) is there at a later try.
    /// </summary>
    /// <param name="address">This host's, so that no two live hosts write the same id. Null: it only reads.</param>
    /// <param name="oneTry">A try that has not ended by then is given up for the next one.</param>
    /// <param name="failed">Told of each try that came to nothing.</param>
    /// <exception cref="OperationCanceledException">It has not worked by then, or the actor system has ended.</exception>
    public static async Task RunAsync(
        ActorSystem system, string pluginId, string? address, TimeSpan oneTry, TimeProvider clock, Action<string> failed,
        CancellationToken cancel)
    {
        while (true)
        {
            if (await TryAsync(system, pluginId, address, oneTry, clock, cancel, installsFence: true) is not { } why)
                return;
            if (system.WhenTerminated.IsCompleted)
                throw new OperationCanceledException("the actor system has ended");
            failed(why);
            await Task.Delay(Pause, clock, cancel);
        }
    }

    /// <returns>Why the one try has failed; null if it has worked.</returns>
    public static async Task<string?> TryAsync(
        ActorSystem system, string pluginId, string? address, TimeSpan oneTry, TimeProvider clock, CancellationToken cancel,
        bool installsFence = false)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        IActorRef? writer = null;
        try
        {
            var plugin = system.Settings.Config.GetConfig(pluginId);
            var isComplete = true;
            if (installsFence && plugin.GetString("provider-name") == JournalOptions.PostgreSqlProvider)
                isComplete = await PostgreSqlFence.IsInstalledAsync(plugin.GetString("connection-string"), cancel).WaitAsync(oneTry, clock, cancel);

            var usedPlugin = isComplete ? pluginId : JournalOptions.SchemaPlugin;
            var (id, writes) = (IdOf(pluginId, address ?? "nobody"), address is not null);
            writer = system.ActorOf(Props.Create(() => new Writer(id, usedPlugin, writes, done)));
            await done.Task.WaitAsync(oneTry, clock, cancel);
            if (!isComplete)
                await PostgreSqlFence.InstallAsync(plugin.GetString("connection-string"), cancel);
            return null;
        }
        catch (TimeoutException) when (!done.Task.IsCompleted)
        {
            return $"no answer within {oneTry.TotalSeconds:0.#} s";
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancel.IsCancellationRequested) // Of whatever type the driver's is.
        {
            return e.Message.ReplaceLineEndings(" ");
        }
        finally
        {
            if (writer is not null)
                system.Stop(writer);
        }
    }

    internal static string IdOf(string pluginId, string address) => $"warm-up-{pluginId}-{address}";

    private sealed class Writer : ReceivePersistentActor
    {
        private readonly TaskCompletionSource _done;

        public Writer(string persistenceId, string pluginId, bool writes, TaskCompletionSource done)
        {
            PersistenceId = persistenceId;
            JournalPluginId = pluginId;
            _done = done;
            var run = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(run, AddressUidExtension.Uid(Context.System));
            Recover<byte[]>(_ => { });
            Recover<RecoveryCompleted>(_ =>
            {
                if (writes)
                    Persist(run, _ => DeleteMessages(LastSequenceNr - 1));
                else
                    Finish();
            });
            Command<DeleteMessagesSuccess>(_ => Finish());
            Command<DeleteMessagesFailure>(failure => Fail(failure.Cause));
        }

        public override string PersistenceId { get; }

        protected override void OnRecoveryFailure(Exception reason, object? message = null) => _done.TrySetException(reason);

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => _done.TrySetException(cause);

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => Fail(cause);

        protected override void PostStop() => _done.TrySetException(new InvalidOperationException($"{PersistenceId} stopped before it was done"));

        private void Finish()
        {
            _done.TrySetResult();
            Context.Stop(Self);
        }

        private void Fail(Exception cause)
        {
            _done.TrySetException(cause);
            Context.Stop(Self);
        }
    }
}
