using System.Runtime.CompilerServices;
using Akka.Actor;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Testing;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Tests.Cluster;

/// <summary>What our own specs do with the cluster of Checkpoint.TestKit, beyond what applications can.</summary>
internal static class ClusterInsides
{
    private static readonly ConditionalWeakTable<ActorSystem, NodeKit> Kits = [];
    private static long _lastNumber;

    extension(TestCluster cluster)
    {
        public static MachineOptions Default => ClusterSettings.Read("").Machine;

        /// <summary>For specs that wait until a silent host is evicted. They must run alone.</summary>
        public static MachineOptions ShortTimes()
        {
            RunningTests.RequireAlone();
            return ClusterSettings.Read("checkpoint.replication { lease = 3s, detection = 4s }").Machine;
        }

        /// <summary>As a firewall does that drops the host's Akka connections and lets replication through.</summary>
        public Task BlockGossipAsync(TestHost host) => Task.WhenAll(cluster.Hosts
            .Where(other => other != host && other.IsRunning)
            .SelectMany(other => new[]
            {
                host.Current.ThrottleAkkaAsync(other.Address, cut: true), other.Current.ThrottleAkkaAsync(host.Address, cut: true),
            }));
    }

    extension(TestHost host)
    {
        public NodeKit Kit => Kits.GetValue(host.System, system => new NodeKit(system));

        /// <summary>A number that no other command of this process has.</summary>
        public static ulong NextNumber() => (ulong)Interlocked.Increment(ref _lastNumber);

        /// <summary>A deadline this far from now, in the host's clock.</summary>
        public long Deadline(double seconds = 20) =>
            host.Node.Services.Clock.GetTimestamp() + (long)(seconds * AisTime.NanosecondsPerSecond);

        /// <summary>Asks the host's agent; the answer must be of this type.</summary>
        public async Task<T> AskAsync<T>(ReplicaAgentProtocol.AgentCommand command, double patienceSeconds = 60)
            where T : ReplicaAgentProtocol.IReply
        {
            var reply = await host.Node.Services.Agent.Ask<ReplicaAgentProtocol.IReply>(command, TimeSpan.FromSeconds(patienceSeconds));
            Assert.Equal(command.Number, reply.Number);
            return Assert.IsType<T>(reply);
        }

        /// <summary>Waits until the host has learned of its eviction. The journal's news races with Akka's, and either will do.</summary>
        public async Task EvictedAsync()
        {
            var exit = host.Node.Exit;
            await Task.WhenAny(exit, host.System.WhenTerminated).WaitAsync(TestCluster.Patience);
            object? why = exit.IsCompleted ? await exit : CoordinatedShutdown.Get(host.System).ShutdownReason;
            var isEvicted = why is NodeExit.LeftOut or NodeExit.Removed or CoordinatedShutdown.ClusterDowningReason;
            Assert.True(isEvicted, $"{host.Name} has ended for {why}");
        }
    }

    extension(TestJournal journal)
    {
        /// <summary>As the hosts' own purge is told of the journal.</summary>
        public JournalOptions Options =>
            new(IsSqlite: true, journal.File, journal.ConnectionString) { AbsentRowsKept = TimeSpan.FromHours(1) };

        /// <summary>Rows of all writers, views included, deleted ones that are still there as well.</summary>
        public long Rows()
        {
            using var connection = new SqliteConnection(journal.ConnectionString);
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "SELECT COUNT(*) FROM journal";
            return (long)command.ExecuteScalar()!;
        }
    }
}
