using System.Runtime.CompilerServices;
using Akka.Actor;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;

namespace Checkpoint.Host.Journal;

/// <summary>The registers behind the two journal plugins of one actor system, with <c>journal.kind</c> etcd or kubernetes.</summary>
public sealed class SystemRegisters : IExtension
{
    private readonly TimeSpan _absentRowsKept;

    private SystemRegisters(ActorSystem system)
    {
        var journal = OptionsReader.Read(system.Settings.Config, JournalOptions.Read);
        (Views, _absentRowsKept) = (Connect(journal), journal.AbsentRowsKept);
        system.RegisterOnTermination(Views.Dispose);
    }

    public IViewRegisters Views { get; }

    /// <summary>Kept in the cluster once <see cref="Use"/> is called. Until then they are in memory, for the warm-up.</summary>
    public IRegisters Entities => field ??= new Switch(this);

    /// <summary>Null before <see cref="Use"/>.</summary>
    public ClusterRegisters? Cluster { get; private set; }

    public static SystemRegisters Of(ActorSystem system) => system.WithExtension<SystemRegisters, Provider>();

    /// <summary>It connects at its first call. The caller disposes it.</summary>
    public static IViewRegisters Connect(JournalOptions journal) =>
        journal.Etcd is { } etcd ? Etcd(etcd) : new ConfigMapRegisters(journal.Kubernetes!, TimeProvider.System);

    /// <summary>Call it before any entity of the cluster can start.</summary>
    /// <param name="agent">This host's.</param>
    /// <param name="clock">The agent's.</param>
    public void Use(Task<IActorRef> agent, TimeProvider clock) => Cluster = new(agent, _absentRowsKept, clock);

    /// <summary>Not inlined, or a host on Kubernetes would load gRPC.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static EtcdRegisters Etcd(EtcdOptions options) => new(options, TimeProvider.System);

    private sealed class Switch(SystemRegisters owner) : IRegisters
    {
        private readonly System.Collections.Concurrent.ConcurrentDictionary<string, byte[]> _memory = [];

        public Task<Register> ReadAsync(string key) => owner.Cluster?.ReadAsync(key) ?? Task.FromResult(InMemory(key, _memory.GetOrAdd(key, [])));

        private Register InMemory(string key, byte[] before) =>
            new(before, (value, _) => Task.FromResult(_memory.TryUpdate(key, value, before) ? InMemory(key, value) : null));
    }

    private sealed class Provider : ExtensionIdProvider<SystemRegisters>
    {
        public override SystemRegisters CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
