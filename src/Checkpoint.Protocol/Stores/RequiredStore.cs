using System.Collections.Immutable;

namespace Checkpoint.Protocol;

/// <summary>A store that may hold acknowledged writes, so that a restore may have to wait for it.</summary>
/// <param name="Node">The name of its node.</param>
/// <param name="Host">The last host that ran with it.</param>
/// <param name="LastView">The last view that contained that host.</param>
/// <param name="WrittenInView">
/// The last reported <see cref="StoreMetadata.WrittenInView"/>. A store that returns with an earlier one was rolled back.
/// </param>
public sealed record RequiredStore(Guid StoreId, string Node, HostId Host, long LastView, long WrittenInView)
{
    /// <summary>How alarms and <c>checkpoint force</c> name it: by its node, and the uid of its last host.</summary>
    public HostId NameForOperators => Host with { Address = Node };
}

/// <summary>The identity and progress of a store, as kept in its header. All numbers are view numbers; 0 means none.</summary>
/// <param name="Node">The name of its node.</param>
/// <param name="WrittenInView">The last view in which it was written.</param>
/// <param name="CompleteInView">The last view in which it had every saved checkpoint, with all updates of earlier views.</param>
/// <param name="ReplacesDamaged">It replaces a damaged store, and has not been complete since.</param>
public sealed record StoreMetadata(Guid Id, string Node, long WrittenInView, long CompleteInView, bool ReplacesDamaged);

/// <summary>Encodes the store metadata that hosts exchange.</summary>
public static class StoreWire
{
    private const int RequiredStoreMinBytes = 48;

    public static void Write(WireWriter to, StoreMetadata store)
    {
        to.Guid(store.Id);
        to.Text(store.Node);
        to.I64(store.WrittenInView);
        to.I64(store.CompleteInView);
        to.Bool(store.ReplacesDamaged);
    }

    public static StoreMetadata ReadMetadata(ref WireReader from) => new(from.Guid(), from.Text(), from.I64(), from.I64(), from.Bool());

    internal static void Write(WireWriter to, ImmutableArray<RequiredStore> stores) => to.List(stores, static (to, required) =>
    {
        to.Guid(required.StoreId);
        to.Text(required.Node);
        to.Host(required.Host);
        to.I64(required.LastView);
        to.I64(required.WrittenInView);
    });

    internal static ImmutableArray<RequiredStore> ReadRequiredStores(ref WireReader from) =>
        [.. from.List(RequiredStoreMinBytes, static (ref from) =>
            new RequiredStore(from.Guid(), from.Text(), from.Host(), from.I64(), from.I64()))];
}
