using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Persistence;

namespace Checkpoint.Client;

/// <summary>Lets the actors of an application with Akka.Hosting use its client.</summary>
public static class CheckpointAkkaHosting
{
    private const string SnapshotPlugin = "akka.persistence.snapshot-store.checkpoint";
    private const string NoClient = "the application has no Checkpoint client: call AddCheckpointClient on its builder";

    /// <summary>
    /// Makes sure that the application has the client that <c>AddCheckpointClient</c> registers: without one the actor system does not
    /// start. That client outlives the actor system, so actors can save what they have while they stop. The hosts are no members of the
    /// application's cluster, nor is the application one of theirs: the client talks to them beside it.
    /// </summary>
    public static AkkaConfigurationBuilder WithCheckpointClient(this AkkaConfigurationBuilder builder) =>
        builder.WithActors((system, _) => { system.GetCheckpointClient(); });

    /// <summary>
    /// Adds the lease <c>akka.coordination.lease.checkpoint</c>. Name it in the settings of a singleton, of sharding or of the split brain resolver, or give them
    /// a <see cref="CheckpointLeaseOption"/>. It includes <see cref="WithCheckpointClient"/>.
    /// </summary>
    public static AkkaConfigurationBuilder WithCheckpointLease(this AkkaConfigurationBuilder builder) =>
        builder.WithDefaults().WithActors((system, _) => LeaseKeepers.StartEarly(system));

    /// <summary>Makes a checkpoint the default snapshot store of Akka.Persistence. It includes <see cref="WithCheckpointClient"/>.</summary>
    public static AkkaConfigurationBuilder WithCheckpointSnapshotStore(this AkkaConfigurationBuilder builder) =>
        builder.WithDefaults()
            .AddHocon($"akka.persistence.snapshot-store.plugin = {SnapshotPlugin}", HoconAddMode.Prepend)
            .WithActors((system, _) => Persistence.Instance.Apply(system).SnapshotStoreFor(SnapshotPlugin));

    /// <summary>
    /// Keeps a copy of the checkpoint <paramref name="name"/> in each instance of the application, and runs an actor as <c>/user/NAME</c>
    /// on their leader. Each term gets a new actor, whose state has every acknowledged write. It is stopped when its term ends. At a
    /// shutdown it first empties its mailbox. If it stops by itself, the instance gives up the leadership, and competes again.
    /// </summary>
    /// <remarks>The name in the actor's path is escaped by <see cref="Uri.EscapeDataString(string)"/>.</remarks>
    /// <param name="props">Makes the actor of one term.</param>
    /// <inheritdoc cref="ReplicatedState.RunReplicatedAsync" path="/param"/>
    public static AkkaConfigurationBuilder WithReplicatedState<T>(
        this AkkaConfigurationBuilder builder,
        string name,
        SectionCodec<T> codec,
        Func<LeaderState<T>, Props> props,
        CheckpointAttributes? attributes = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(codec);
        ArgumentNullException.ThrowIfNull(props);
        _ = Protocol.ActiveNames.SectionOf(name);
        return builder.AddStartup((system, _) => new LeaderActorRole<T>(system, name, codec, props, attributes).Start());
    }

    /// <summary>The application's client, for an actor that is not made by dependency injection: <c>Context.System.GetCheckpointClient()</c>.</summary>
    /// <param name="system">One that Akka.Hosting has made.</param>
    /// <exception cref="InvalidOperationException">The application has none.</exception>
    public static ICheckpointClient GetCheckpointClient(this ActorSystem system) =>
        DependencyResolver.For(system).Resolver.GetService<ICheckpointClient>() ?? throw new InvalidOperationException(NoClient);

    private static AkkaConfigurationBuilder WithDefaults(this AkkaConfigurationBuilder builder) =>
        builder.WithCheckpointClient().AddHocon(ConfigurationFactory.FromResource<CheckpointLease>("reference.conf"), HoconAddMode.Append);
}
