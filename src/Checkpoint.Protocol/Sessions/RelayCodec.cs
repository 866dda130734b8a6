using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="RelayHello"/>, <see cref="ViewHosts"/> and <see cref="NodeRelays"/>.</summary>
internal static class RelayCodec
{
    private const int RowMinBytes = 12;

    public static void Write(WireWriter to, RelayHello relay)
    {
        to.Text(relay.Name);
        to.U64(relay.Run);
        to.Bool(relay.IsControl);
        if (relay.Member is not null)
            to.I64(relay.Member.BootTime);
    }

    public static RelayHello ReadHello(ref WireReader from) => from.Text() is var name && HostNames.IsNodeName(name)
        ? new(name, from.U64(), from.Bool()) { Member = from.Remaining == 0 ? null : new(from.I64()) }
        : throw new WireFormatException("a relay's name must be a node name");

    public static void Write(WireWriter to, ViewHosts view)
    {
        to.Guid(view.Cluster);
        to.List(view.Addresses, static (to, address) => to.Text(address));
    }

    public static ViewHosts ReadView(ref WireReader from) => new(from.Guid(), from.List(sizeof(uint), static (ref from) => from.Text()));

    public static void Write(WireWriter to, NodeRelays relays)
    {
        to.OptionalText(relays.Through);
        to.List(relays.Rows, static (to, row) =>
        {
            to.Text(row.Name);
            to.Text(row.Address);
            to.I32(row.Clients);
        });
    }

    public static NodeRelays ReadRelays(ref WireReader from) =>
        new(from.OptionalText(), from.List(RowMinBytes, static (ref from) => new RelayRow(from.Text(), from.Text(), from.I32())));

    public static long SizeOf(NodeRelays relays) => 128L + relays.Rows.Sum(row => RowMinBytes + row.Name.Length + row.Address.Length);
}
