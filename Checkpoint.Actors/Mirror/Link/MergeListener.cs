using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.DistributedData.Durable;
using StoreValue = Akka.DistributedData.Durable.Store;

namespace Checkpoint.Actors.Mirror;

/// <summary>DistributedData's durable store at a mirror. It passes on each value that the Replicator has merged.</summary>
internal sealed class MergeListener : ReceiveActor
{
    /// <param name="config">Akka gives it to every durable store.</param>
    public MergeListener(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        var inbox = Context.System.Settings.Setup.Get<LinkInbox>().Value;
        Receive<LoadAll>(_ => Sender.Tell(LoadAllCompleted.Instance));
        Receive<StoreValue>(store =>
        {
            if (store.Reply is { } own)
                own.ReplyTo.Tell(own.SuccessMessage);
            else
                inbox.Add(new MapEntry(int.Parse(store.Key, CultureInfo.InvariantCulture), (MirrorBucket)store.Data.Data));
        });
    }
}
