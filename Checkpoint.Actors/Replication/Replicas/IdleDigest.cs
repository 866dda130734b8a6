using System.Buffers.Binary;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// A digest of all full replicas that are idle on this host: the sum of their fingerprints. Hosts with equal digests have the same idle
/// replicas, at the same sequences and with the same primaries, so a view change need not list them. A replica that becomes active during a
/// view change stays in the digest, since no log changes in that time.
/// </summary>
internal sealed class IdleDigest
{
    /// <summary>0 when no replica is in it.</summary>
    public ulong Value { get; private set; }

    public int Count { get; private set; }

    /// <param name="view">The view that gave the replica its primary, or a later one that this host has started.</param>
    public void Add(Replica replica, View view)
    {
        Remove(replica);
        if (!replica.IsFull)
            return;
        Span<byte> id = stackalloc byte[16];
        replica.Id.Value.TryWriteBytes(id);
        var primary = (view.Number << 8) + (view.IndexOf(replica.State.NamedOrderer) << 1) + (replica.State.Active is null ? 0 : 1);
        var hash = Mix(Mix(BinaryPrimitives.ReadUInt64LittleEndian(id)) ^ BinaryPrimitives.ReadUInt64LittleEndian(id[8..]));
        replica.Fingerprint = Mix(Mix(hash ^ (ulong)replica.Mark) ^ (ulong)primary) | 1;
        Value += replica.Fingerprint;
        Count++;
    }

    public void Remove(Replica replica)
    {
        if (replica.Fingerprint != 0)
            Count--;
        Value -= replica.Fingerprint;
        replica.Fingerprint = 0;
    }

    /// <summary>SplitMix64's step: each bit of the result depends on every bit of the value.</summary>
    public static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
