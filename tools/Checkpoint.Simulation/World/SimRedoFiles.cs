using Checkpoint.Actors.Store;

namespace Checkpoint.Simulation;

/// <summary>The redo log of one store, as the kernel has it.</summary>
public sealed class SimRedoFiles(SimDisk disk) : IRedoFiles
{
    private readonly SortedDictionary<long, List<byte>> _files = [];

    /// <summary>The last deleted files, which a power cut may bring back.</summary>
    private readonly Queue<(long Number, List<byte> Bytes)> _deleted = [];

    public IReadOnlyList<long> List() => [.. _files.Keys];

    public Stream Read(long number) => new MemoryStream([.. _files[number]]);

    public void Append(long number, ReadOnlySpan<byte> bytes)
    {
        _files.TryAdd(number, []);
        var fails = disk.IsFull || disk.IsDamaged;
        _files[number].AddRange(fails ? bytes[..(bytes.Length / 2)] : bytes);
        if (fails)
            throw new IOException("the disk is full");
    }

    public void DeleteBefore(long number)
    {
        foreach (var old in _files.Keys.Where(found => found < number).ToArray())
        {
            _deleted.Enqueue((old, _files[old]));
            _files.Remove(old);
        }

        while (_deleted.Count > 8)
            _deleted.Dequeue();
    }

    public void Clear()
    {
        _files.Clear();
        _deleted.Clear();
    }

    /// <summary>Nothing was synced: a file may be back, end anywhere, or have zeros in the place of some bytes.</summary>
    public void LosePower(SimRandom random)
    {
        while (_deleted.TryDequeue(out var file))
            _files.TryAdd(file.Number, file.Bytes);
        foreach (var bytes in _files.Values.Where(bytes => bytes.Count > 0 && random.Chance(0.7)))
        {
            var at = random.Below(bytes.Count);
            if (random.Chance(0.5))
                bytes.RemoveRange(at, bytes.Count - at);
            else
                System.Runtime.InteropServices.CollectionsMarshal.AsSpan(bytes).Slice(at, Math.Min(16, bytes.Count - at)).Clear();
        }
    }
}
