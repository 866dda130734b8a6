using Checkpoint.Actors.Map;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// The real <see cref="ContentStore"/> of each host on a simulated disk. A batch that is in flight during a crash is lost.
/// </summary>
public sealed class SimStores(SimWorld world)
{
    /// <summary>By the first letter of a name.</summary>
    public static readonly SaveLevels Levels = new(SaveLevel.Memory, [(SaveLevel.Fsync, "f*"), (SaveLevel.Background, "b*")]);

    private readonly ContentStore[] _stores = new ContentStore[world.Profile.Hosts];
    private readonly Dictionary<int, Action<SimDisk>> _harms = [];
    private readonly HashSet<int> _flipped = [];
    private readonly long[] _appendedAt = new long[world.Profile.Hosts];

    public SimDisk[] Disks { get; } = [.. Enumerable.Range(0, world.Profile.Hosts).Select(_ => new SimDisk())];

    /// <summary>The view in which each store was last complete.</summary>
    public long[] CompleteInView { get; } = new long[world.Profile.Hosts];

    /// <summary>Called with what a starting host has loaded.</summary>
    public Action<int, StoreContents> Loaded { get; set; } = (_, _) => { };

    /// <summary>Called for each checkpoint that a commit deletes.</summary>
    public Action<int, IncarnationId> Deleted { get; set; } = (_, _) => { };

    /// <summary>Before that host's next start its disk gets these rows.</summary>
    public void Replace(int slot, SortedDictionary<long, byte[]> rows) => _harms[slot] = disk =>
    {
        disk.Rows = rows;
        disk.Redo.Clear();
    };

    /// <summary>Before that host's next start a row gets a wrong bit, or is lost.</summary>
    public void Damage(int slot) => _harms[slot] = disk =>
    {
        if (disk.Rows.Count < 2)
            return;
        var (key, value) = world.Random.Pick([.. disk.Rows]);
        disk.Rows[key] = [.. value];
        disk.Rows[key][world.Random.Below(value.Length)] ^= (byte)(1 << world.Random.Below(8));
        if (world.Random.Chance(0.5))
            disk.Rows.Remove(key);
        _flipped.Add(slot);
    };

    /// <summary>Opens the store as a starting host does.</summary>
    public StoreContents Open(int slot)
    {
        var (disk, node) = (Disks[slot], $"node{slot}");
        if (_harms.Remove(slot, out var harm))
            harm(disk);
        disk.IsFull = false;
        var isDamaged = _flipped.Remove(slot);
        var contents = Load(slot, isDamaged) ?? new(new(Guid.Empty, node, 0, 0, isDamaged), Guid.Empty, []);
        if (StoreRules.Refusal(contents, world.Journal.Newest) is { } refusal)
            world.Checker.Fail("D4", $"{node} is refused with its own journal: {refusal}");
        if (contents.Metadata.WrittenInView > 0
            && StoreRules.Refusal(contents, world.Journal.Newest! with { Number = contents.Metadata.WrittenInView - 1 }) is null)
            world.Checker.Fail("D4", $"{node} would start with an older journal");
        if (contents.Metadata.Id == Guid.Empty || StoreRules.WhyNeedsNewId(contents.Metadata, node, world.Journal.Newest) is not null)
        {
            contents = contents with { Metadata = contents.Metadata with { Id = world.Random.Guid() } };
            _stores[slot].Commit(new(contents.Metadata, contents.Cluster, [], []));
        }

        CompleteInView[slot] = contents.Metadata.CompleteInView;
        Loaded(slot, contents);
        return contents;
    }

    public void Commit(SimHost host, WriteBatch batch) => world.At(Delay(), () =>
    {
        var result = host.IsAlive ? TryCommit(host.Slot, batch) : new(null, 0, 0);
        foreach (var part in batch.Checkpoints.SelectMany(checkpoint => checkpoint.Parts))
            part.Dispose();
        world.At(Delay() / 4, () => world.Step(host, new MachineInput.Stored(result)));
    });

    /// <summary>Appends and their answers keep their order. The kernel may get a batch just before its host dies.</summary>
    public void Append(SimHost host, RedoBatch batch)
    {
        _appendedAt[host.Slot] = Math.Max(_appendedAt[host.Slot] + 1, world.Time + (Delay() / 4));
        world.At(_appendedAt[host.Slot] - world.Time, () =>
        {
            var failure = host.IsAlive ? TryAppend(_stores[host.Slot], batch) : null;
            world.At(Millisecond, () => world.Step(host, new MachineInput.RedoAppended(1, failure)));
        });
    }

    /// <returns>Null on success.</returns>
    public static string? TryAppend(ContentStore store, RedoBatch batch)
    {
        try
        {
            store.Redo!.Append([batch]);
            return null;
        }
        catch (IOException e)
        {
            return e.Message;
        }
    }

    private long Delay() => (world.IsFaulty && world.Random.Chance(0.1) ? world.Random.Between(50, 900) : world.Random.Between(1, 10)) * Millisecond;

    private SectionMapProtocol.SaveResult TryCommit(int slot, WriteBatch batch)
    {
        try
        {
            var rewrites = _stores[slot].Commit(batch);
            Disks[slot].Redo.DeleteBefore(batch.FirstRedoFile);
            CompleteInView[slot] = batch.Metadata.CompleteInView;
            foreach (var id in batch.Deleted)
                Deleted(slot, id);
            return new(null, 0, 0) { Rewrites = rewrites };
        }
        catch (IOException e)
        {
            return new(e.Message, 0, 0);
        }
    }

    private StoreContents? Load(int slot, bool isDamaged)
    {
        try
        {
            var contents = (_stores[slot] = new(Disks[slot], Disks[slot].Redo)).Load(SimMap.NewMemory());
            if (isDamaged)
                world.Checker.Fail("D3", $"the damage of disk {slot} is not noticed");
            return contents;
        }
        catch (StoreDamagedException e)
        {
            if (!isDamaged)
                world.Checker.Fail("D3", $"disk {slot} counts as damaged: {e.Message}");
            Disks[slot].Rows = [];
            Disks[slot].Redo.Clear();
            _stores[slot] = new(Disks[slot], Disks[slot].Redo);
            return null;
        }
    }
}
