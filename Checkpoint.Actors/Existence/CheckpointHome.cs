using System.Buffers.Binary;
using System.Text;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// On which host of a view a name's entity is: where host and name together have the highest hash (rendezvous hashing). So every host of the view knows it
/// without asking anybody, a host that goes leaves its names to the others in equal parts, a host that comes takes an equal part from each, and no other name moves.
/// Only the address counts: a host that is replaced by its next run within one view leaves that run its names. Pure.
/// </summary>
public static class CheckpointHome
{
    /// <returns>Null when there are no hosts.</returns>
    public static HostId? Of(CheckpointName name, IEnumerable<HostId> hosts) => hosts.MaxBy(host => (Weight(name, host), host));

    private static ulong Weight(CheckpointName name, HostId host)
    {
        var address = Encoding.UTF8.GetBytes(host.Address);
        Span<byte> both = stackalloc byte[2 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(both, StableHash.Of64(address));
        BinaryPrimitives.WriteUInt64LittleEndian(both[sizeof(ulong)..], StableHash.Of64(name.Bytes.Span));
        return StableHash.Of64(both);
    }
}
