using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Fencing;

/// <summary>
/// The handles that this host's lost relayed sessions keep open. Each reattachment, on any host, closes one with the same key, so that the
/// client's own close is the last one again. If that message is lost, the handle stays for the grace period.
/// </summary>
internal sealed class KeptHandles : ReceiveActor
{
    public const string Name = "kept-handles";

    private readonly Dictionary<string, List<(IActorRef Session, ulong Handle)>> _kept = [];

    public KeptHandles(HostId self, MachineGate machine)
    {
        Receive<Keep>(keep =>
        {
            Context.WatchWith(Sender, new Ended(Sender, keep));
            foreach (var (key, handle) in keep.Handles)
                if (!_kept.TryAdd(key, [(Sender, handle)]))
                    _kept[key].Add((Sender, handle));
        });
        Receive<Ended>(ended =>
        {
            foreach (var (key, handle) in ended.Kept.Handles)
                Remove(key, (ended.Session, handle));
        });
        Receive<Reattached>(reattached =>
        {
            var own = Cluster.Get(Context.System).SelfAddress;
            var news = new PeerMessage.Reattached(self, reattached.Key);
            foreach (var host in machine.ServingView?.Hosts ?? [])
                Context.ActorSelection(new RootActorPath(HostIds.AddressOf(host, own)) / Self.Path.Elements).Tell(news);
        });
        Receive<PeerMessage.Reattached>(news =>
        {
            if (_kept.GetValueOrDefault(news.Key) is not [var first, ..])
                return;
            Remove(news.Key, first);
            first.Session.Tell(new Replaced(first.Handle));
        });
    }

    public static Props Props(HostId self, MachineGate machine) => Akka.Actor.Props.Create(() => new KeptHandles(self, machine));

    /// <param name="client">Has the names of the program and its relay, and the process id.</param>
    public static string KeyOf(string client, IncarnationId incarnation, OpenFlags flags) =>
        $"{incarnation} {(int)(flags & (OpenFlags.Read | OpenFlags.Write))} {client}";

    private void Remove(string key, (IActorRef, ulong) handle)
    {
        if (_kept.TryGetValue(key, out var handles) && handles.Remove(handle) && handles.Count == 0)
            _kept.Remove(key);
    }

    internal sealed record Keep(IReadOnlyList<(string Key, ulong Handle)> Handles) : FenceActor.Message;

    internal sealed record Reattached(string Key) : FenceActor.Message;

    internal sealed record Replaced(ulong Handle) : FenceActor.Message;

    private sealed record Ended(IActorRef Session, Keep Kept) : FenceActor.Message;
}
