namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="MemberLog"/> and <see cref="MemberRelay"/> (docs/WIRE.md).</summary>
internal static class MemberLogCodec
{
    private const int MemberMinBytes = 53;
    private const int RelayMinBytes = 24;

    public static void Write(WireWriter to, MemberLog log)
    {
        to.List(log.Numbers, static (to, number) => to.I64(number));
        to.List(log.Members, static (to, member) =>
        {
            to.U32(member.Id);
            Write(to, member.Facts);
            to.I64(member.Since);
            to.Bool(member.Host is not null);
            if (member.Host is not null)
                to.Host(member.Host);
            to.U64(member.RelayRun);
            to.I64(member.From);
            to.I64(member.Until);
        });
    }

    public static MemberLog ReadLog(ref WireReader from) => new(
        from.List(sizeof(long), static (ref from) => from.I64()),
        from.List(MemberMinBytes, static (ref from) =>
            new LoggedMember(from.U32(), ReadFacts(ref from), from.I64(), from.Bool() ? from.Host() : null, from.U64(), from.I64(), from.I64())));

    public static void Write(WireWriter to, IReadOnlyList<MemberRelay> relays) => to.List(relays, static (to, relay) =>
    {
        to.U64(relay.Run);
        Write(to, relay.Facts);
    });

    public static IReadOnlyList<MemberRelay> ReadRelays(ref WireReader from) =>
        from.List(RelayMinBytes, static (ref from) => new MemberRelay(from.U64(), ReadFacts(ref from)));

    private static void Write(WireWriter to, NodeFacts facts)
    {
        to.Text(facts.Name);
        to.Text(facts.Address);
        to.I64(facts.BootTime);
    }

    private static NodeFacts ReadFacts(ref WireReader from) => new(from.Text(), from.Text(), from.I64());
}
