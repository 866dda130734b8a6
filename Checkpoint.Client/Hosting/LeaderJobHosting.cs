using System.Diagnostics.CodeAnalysis;
using Checkpoint.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Client;

/// <summary>Registers background services that run in one instance of an application at a time.</summary>
public static class LeaderJobHosting
{
    /// <summary>
    /// Runs <typeparamref name="TJob"/> on the leader of <paramref name="name"/> only. Each term gets a new job in a new scope, which is
    /// stopped, by its token and by <c>StopAsync</c>, when the leadership ends. Its constructor may take the <see cref="ICheckpoint"/> of that name, and the
    /// <see cref="LeaderTerm"/>. A job that throws is logged and started again, here or elsewhere; it never ends the application. A job
    /// that returns keeps the leadership.
    /// </summary>
    /// <param name="name">The name of the leadership and of the checkpoint; 1 to 200 bytes of UTF-8.</param>
    /// <param name="attributes">Each leader raises the checkpoint to them. With null, it keeps its limits and is kept until it is
    /// unlinked.</param>
    /// <exception cref="ArgumentException">The name is empty or too long.</exception>
    public static IServiceCollection AddLeaderJob<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TJob>(
        this IServiceCollection services, string name, CheckpointAttributes? attributes = null)
        where TJob : BackgroundService =>
        services.Add<TJob>(name, (client, lead, cancel) =>
            new JobRole(client.UnwrapOrThrow(), name, attributes, lead).RunAsync(cancel));

    /// <summary>
    /// Keeps a copy of the checkpoint <paramref name="name"/> in each instance of the application, and runs <typeparamref name="TJob"/> as
    /// <see cref="AddLeaderJob"/> does. Its constructor takes the <see cref="LeaderState{T}"/>, which has every acknowledged write.
    /// </summary>
    /// <inheritdoc cref="ReplicatedState.RunReplicatedAsync" path="/param"/>
    /// <exception cref="ArgumentException">The name is empty or too long.</exception>
    public static IServiceCollection AddReplicatedState<
        T, [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TJob>(
        this IServiceCollection services, string name, SectionCodec<T> codec, CheckpointAttributes? attributes = null)
        where T : class
        where TJob : BackgroundService
    {
        ArgumentNullException.ThrowIfNull(codec);
        return services.Add<TJob>(name, (client, lead, cancel) =>
            client.RunReplicatedAsync(name, codec, (state, ended) => lead(state.Term, state, ended), attributes, cancel));
    }

    private static IServiceCollection Add<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TJob>(
        this IServiceCollection services, string name, LeaderRole role)
        where TJob : BackgroundService
    {
        _ = ActiveNames.SectionOf(name);
        return services.AddSingleton<IHostedService>(provider => new LeaderJob<TJob>(provider, name, role));
    }
}
