using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Trials.Applications;

/// <summary>An Akka application that sends our snapshot store the messages of persistent actors.</summary>
internal sealed class SnapshotApplication(IHost application) : IAsyncDisposable
{
    private static readonly byte[] State = new byte[1000];

    private readonly IActorRef _store =
        Persistence.Instance.Apply(application.Services.GetRequiredService<ActorSystem>()).SnapshotStoreFor(null);

    public static async Task<SnapshotApplication> StartAsync(ICheckpointClient client, CancellationToken cancel)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(client);
        builder.Services.AddAkka(
            "shop", akka => akka.WithCheckpointSnapshotStore().AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend));
        var application = builder.Build();
        await application.StartAsync(cancel);
        return new(application);
    }

    /// <summary>Saves a snapshot, and deletes the actor's earlier ones.</summary>
    public async ValueTask ReplaceAsync(int actor, long sequence, CancellationToken cancel)
    {
        await AskAsync<SaveSnapshotSuccess>(new SaveSnapshot(new(IdOf(actor), sequence, default), State), cancel);
        await AskAsync<DeleteSnapshotsSuccess>(new DeleteSnapshots(IdOf(actor), new(sequence - 1)), cancel);
    }

    public async ValueTask LoadAsync(int actor, long sequence, CancellationToken cancel)
    {
        var loaded = await AskAsync<LoadSnapshotResult>(
            new LoadSnapshot(IdOf(actor), SnapshotSelectionCriteria.Latest, long.MaxValue), cancel);
        if (loaded.Snapshot?.Metadata.SequenceNr != sequence)
            throw new TrialException($"{IdOf(actor)} has lost its snapshot {sequence}");
    }

    public async ValueTask DisposeAsync()
    {
        await application.StopAsync();
        application.Dispose();
    }

    private static string IdOf(int actor) => $"cart-{actor}";

    private async Task<T> AskAsync<T>(object request, CancellationToken cancel)
        where T : class
    {
        var answer = await _store.Ask(request, cancel);
        return answer as T ?? throw new TrialException($"the snapshot store has answered {answer}");
    }
}
