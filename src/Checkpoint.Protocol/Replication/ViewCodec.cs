using System.Collections.Immutable;

namespace Checkpoint.Protocol;

/// <summary>Bytes of a <see cref="View"/>, on the wire and in the journal (docs/WIRE.md): u8 version, then the fields in order. Rows of version 1 load for ever.</summary>
public static class ViewCodec
{
    /// <summary>The last version that implies its protocol. Later rows have their protocol as their version.</summary>
    public const byte Version = 3;

    /// <summary>A view without keepers is still written in it.</summary>
    private const byte VersionWithoutStores = 2;

    /// <summary>Without the cluster's identity.</summary>
    private const byte VersionBefore = 1;

    /// <summary>From this version on, the first byte of a row is its protocol.</summary>
    private const byte FirstNumbered = 5;

    private const byte FirstWithEviction = 6;

    /// <summary>The least that a host takes: an empty address and a uid.</summary>
    private const int HostMinBytes = 12;

    public static byte[] Encode(View view)
    {
        var writer = new WireWriter();
        Write(writer, view);
        return writer.ToArray();
    }

    /// <exception cref="WireFormatException">No view of this version.</exception>
    public static View Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var view = Read(ref reader);
        reader.End();
        return view;
    }

    /// <summary>Works for the rows of later releases too.</summary>
    public static int ProtocolOf(ReadOnlySpan<byte> row) => row is [>= FirstNumbered, ..] ? row[0] : HostProtocol.Implied;

    /// <summary>It writes every version, because a starting host may pass on or repair an old row.</summary>
    public static void Write(WireWriter writer, View view)
    {
        var version = view.Protocol >= FirstNumbered ? checked((byte)view.Protocol)
            : view.RequiredStores.IsEmpty ? VersionWithoutStores : Version;
        writer.U8(version);
        writer.Guid(view.Cluster);
        writer.I64(view.Number);
        Write(writer, view.Hosts);
        foreach (var since in view.Since)
            writer.I64(since);
        Write(writer, view.Previous);
        Write(writer, view.Dead);
        writer.Host(view.Proposer);
        if (version >= Version)
            StoreWire.Write(writer, view.RequiredStores);
        if (version >= FirstWithEviction)
            Write(writer, view.GossipEviction);
    }

    public static View Read(ref WireReader reader)
    {
        var version = reader.U8();
        if (version is < VersionBefore or HostProtocol.Implied or > HostProtocol.Version)
            throw new WireFormatException(
                $"view of version {version}, this host reads {VersionBefore} to {Version} and {FirstNumbered} to {HostProtocol.Version}");
        var cluster = version == VersionBefore ? Guid.Empty : reader.Guid();
        var number = reader.I64();
        var hosts = ReadHosts(ref reader);
        var since = ImmutableArray.CreateBuilder<long>(hosts.Length);
        for (var index = 0; index < hosts.Length; index++)
            since.Add(reader.I64());
        return new View(number, hosts, since.MoveToImmutable(), ReadHosts(ref reader), ReadHosts(ref reader), reader.Host())
        {
            Cluster = cluster,
            Protocol = ProtocolOf([version]),
            RequiredStores = version >= Version ? StoreWire.ReadRequiredStores(ref reader) : [],
            GossipEviction = version >= FirstWithEviction && reader.Bool() ? new(reader.Host(), reader.I32()) : null,
        };
    }

    private static void Write(WireWriter writer, GossipEviction? eviction)
    {
        writer.Bool(eviction is not null);
        if (eviction is null)
            return;
        writer.Host(eviction.Host);
        writer.I32(eviction.HostsBefore);
    }

    private static void Write(WireWriter writer, ImmutableArray<HostId> hosts)
    {
        writer.U32((uint)hosts.Length);
        foreach (var host in hosts)
            writer.Host(host);
    }

    private static ImmutableArray<HostId> ReadHosts(ref WireReader reader)
    {
        var count = reader.Count(HostMinBytes);
        var hosts = ImmutableArray.CreateBuilder<HostId>(count);
        for (var index = 0; index < count; index++)
            hosts.Add(reader.Host());
        return hosts.MoveToImmutable();
    }
}
