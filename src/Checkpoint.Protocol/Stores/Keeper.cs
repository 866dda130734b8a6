using System.Collections.Immutable;

namespace Checkpoint.Protocol;

/// <summary>A store that a restore may have to wait for.</summary>
/// <param name="Node">The name of its host.</param>
/// <param name="Host">The last run of that host.</param>
/// <param name="LastView">The last view that had that run.</param>
/// <param name="Written">The view in the store's header, as last heard. A store that has an earlier one was rolled back.</param>
public sealed record Keeper(Guid Store, string Node, HostId Host, long LastView, long Written);

/// <summary>What a store's header says. All numbers are of views; 0 is none.</summary>
/// <param name="Node">The name of its host.</param>
/// <param name="Written">The last view in which it was written.</param>
/// <param name="CompleteIn">The last view in which it had every saved checkpoint, with all updates of earlier views.</param>
/// <param name="IsSuccessor">It took the place of a damaged store, and has not been complete since.</param>
public sealed record StoreStanding(Guid Id, string Node, long Written, long CompleteIn, bool IsSuccessor);

/// <summary>The bytes of what hosts tell each other about their stores.</summary>
public static class StoreWire
{
    private const int KeeperMinBytes = 48;

    public static void Write(WireWriter to, StoreStanding store)
    {
        to.Guid(store.Id);
        to.Text(store.Node);
        to.I64(store.Written);
        to.I64(store.CompleteIn);
        to.Bool(store.IsSuccessor);
    }

    public static StoreStanding ReadStanding(ref WireReader from) => new(from.Guid(), from.Text(), from.I64(), from.I64(), from.Bool());

    internal static void Write(WireWriter to, ImmutableArray<Keeper> keepers) => to.List(keepers, static (to, keeper) =>
    {
        to.Guid(keeper.Store);
        to.Text(keeper.Node);
        to.Host(keeper.Host);
        to.I64(keeper.LastView);
        to.I64(keeper.Written);
    });

    internal static ImmutableArray<Keeper> ReadKeepers(ref WireReader from) =>
        [.. from.List(KeeperMinBytes, static (ref from) => new Keeper(from.Guid(), from.Text(), from.Host(), from.I64(), from.I64()))];
}
