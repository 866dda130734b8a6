using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Checkpoint.AspireHosting;
using Microsoft.Extensions.DependencyInjection;

namespace Aspire.Hosting;

/// <summary>Adds the Checkpoint Service to an Aspire app host.</summary>
public static class CheckpointBuilderExtensions
{
    /// <summary>The connection string that <c>AddCheckpointClient</c> reads.</summary>
    private const string DefaultConnection = "checkpoint";

    /// <summary>Runs a cluster on loopback with <c>checkpoint serve</c>. The command must be on the PATH.</summary>
    /// <param name="hosts">The number of hosts, from 1 to 7. It cannot be lowered for an existing data directory.</param>
    /// <param name="port">The first of 21 ports in a row. By default, free ports are chosen.</param>
    /// <exception cref="NotSupportedException">The application is being published.</exception>
    public static IResourceBuilder<CheckpointResource> AddCheckpoint(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int hosts = 3, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(hosts, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(hosts, ClusterPorts.HostsMax);
        if (port is < 1 or > ClusterPorts.FirstMax)
            throw new ArgumentOutOfRangeException(nameof(port), port, $"The port must be from 1 to {ClusterPorts.FirstMax}.");
        if (builder.ExecutionContext.IsPublishMode)
        {
            throw new NotSupportedException(
                $"The local cluster '{name}' cannot be published. In publish mode, use AddConnectionString(\"{DefaultConnection}\") instead.");
        }

        var others = builder.Resources.OfType<CheckpointResource>().Select(other => other.Ports);
        var ports = new ClusterPorts(port ?? ClusterPorts.FindFree(others), hosts);
        var cluster = new CheckpointResource(name, builder.AppHostDirectory, ports);
        var healthCheck = $"{name}_ready";
        builder.Services.AddHealthChecks().AddCheck(healthCheck, new ClusterHealthCheck(ports));
        return builder.AddResource(cluster)
            .WithArgs("serve", "--redis")
            .WithArgs("--hosts", hosts.ToString(CultureInfo.InvariantCulture))
            .WithArgs("--port", ports.First.ToString(CultureInfo.InvariantCulture))
            .WithArgs(context => context.Args.Add($"--data={cluster.DataDirectory}"))
            .WithUrl($"http://{ports.PageAddresses.First()}/", "Live page")
            .WithHealthCheck(healthCheck);
    }

    /// <summary>Keeps the cluster's content, secrets and logs in another directory than <c>obj/checkpoint/NAME</c>.</summary>
    /// <param name="path">An absolute path, or one relative to the app host's project.</param>
    public static IResourceBuilder<CheckpointResource> WithDataDirectory(this IResourceBuilder<CheckpointResource> builder, string path)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(path);
        builder.Resource.DataDirectory = Path.GetFullPath(path, builder.ApplicationBuilder.AppHostDirectory);
        return builder;
    }

    /// <summary>Adds a connection string for StackExchange.Redis, which lists all hosts of the cluster.</summary>
    public static IResourceBuilder<ConnectionStringResource> AddRedisConnection(
        this IResourceBuilder<CheckpointResource> builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var addresses = string.Join(',', builder.Resource.Ports.RedisAddresses);
        var password = new RedisPassword(builder.Resource);
        return AddConnection(builder, name, ReferenceExpression.Create($"{addresses},password={password},abortConnect=false"));
    }

    /// <summary>Adds a connection string of the form <c>redis://</c>, for other Redis libraries. It names only the first host.</summary>
    public static IResourceBuilder<ConnectionStringResource> AddRedisUrl(
        this IResourceBuilder<CheckpointResource> builder, [ResourceName] string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var address = builder.Resource.Ports.RedisAddresses.First();
        var password = new RedisPassword(builder.Resource);
        return AddConnection(builder, name, ReferenceExpression.Create($"redis://default:{password}@{address}"));
    }

    /// <summary>
    /// Gives a project the cluster's connection string, under the cluster's name and as <c>ConnectionStrings:checkpoint</c>,
    /// which <c>AddCheckpointClient</c> reads.
    /// </summary>
    /// <exception cref="InvalidOperationException">The project already refers to another cluster in this way.</exception>
    public static IResourceBuilder<T> WithReference<T>(this IResourceBuilder<T> builder, IResourceBuilder<CheckpointResource> source)
        where T : IResourceWithEnvironment
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(source);
        if (builder.Resource.TryGetLastAnnotation<DefaultCluster>(out var earlier) && earlier.Cluster != source.Resource)
        {
            throw new InvalidOperationException(
                $"'{builder.Resource.Name}' already refers to the cluster '{earlier.Cluster.Name}'. "
                + $"Give WithReference a connection name, such as \"{DefaultConnection}-{source.Resource.Name}\".");
        }

        return builder.WithAnnotation(new DefaultCluster(source.Resource))
            .WithReference(source, connectionName: source.Resource.Name)
            .WithEnvironment($"ConnectionStrings__{DefaultConnection}", source);
    }

    private static IResourceBuilder<ConnectionStringResource> AddConnection(
        IResourceBuilder<CheckpointResource> cluster, string name, ReferenceExpression text) =>
        cluster.ApplicationBuilder.AddConnectionString(name, text)
            .WithParentRelationship(cluster)
            .WaitFor(cluster);

    private sealed record DefaultCluster(CheckpointResource Cluster) : IResourceAnnotation;
}
