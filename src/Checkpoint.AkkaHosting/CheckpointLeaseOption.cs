using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Hosting.Coordination;

namespace Checkpoint.Client;

/// <summary>
/// Names the lease of <see cref="CheckpointAkkaHosting.WithCheckpointLease"/> as a <c>LeaseImplementation</c> in the options of
/// Akka.Cluster.Hosting.
/// </summary>
public sealed class CheckpointLeaseOption : LeaseOptionBase
{
    /// <inheritdoc/>
    public override string ConfigPath => CheckpointLease.ConfigPath;

    /// <inheritdoc/>
    public override Type Class => typeof(CheckpointLease);

    /// <inheritdoc/>
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null) => builder.WithCheckpointLease();
}
