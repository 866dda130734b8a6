using Akka.Actor;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Transport;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Lifecycle;

/// <summary>Tells the agent of this host's certificates and Redis users, whose files can change at any time.</summary>
internal static class CredentialWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>It ends with the actor system.</summary>
    public static async Task RunAsync(CheckpointNode node, RedisServer? redis, TimeProvider clock)
    {
        var sources = new[] { SocketTransport.Of(node.System)?.Tls, redis?.Tls }.OfType<TlsSource>().ToList();
        if (sources.Count == 0 && redis is null)
            return;
        using var timer = new PeriodicTimer(Interval, clock);
        var told = MachineInput.Credentials.None;
        while (!node.System.WhenTerminated.IsCompleted)
        {
            var certificates = sources.ConvertAll(source => source.Current);
            var present = new MachineInput.Credentials(
                Earliest(certificates.Select(one => one.RenewAt)), Earliest(certificates.Select(one => one.Expires)), redis?.UsersDigest ?? 0);
            if (present != told)
                node.Services.Agent.Tell(present, ActorRefs.NoSender);
            told = present;
            await timer.WaitForNextTickAsync();
        }
    }

    private static long Earliest(IEnumerable<DateTimeOffset> times) =>
        times.Select(time => Saturating.Multiply(time.ToUnixTimeSeconds(), AisTime.NanosecondsPerSecond)).DefaultIfEmpty(AisTime.End).Min();
}
