using System.Globalization;
using static Checkpoint.Protocol.HostHelloCodec;
using static Checkpoint.Protocol.PeerMessage;

namespace Checkpoint.Protocol;

/// <summary>Reads the peer messages that a host of 0.9 sends as hellos until it has adopted a view.</summary>
internal static class HelloKeys
{
    private const string MissingKey = "missing";
    private const string ForgottenKey = "forgotten";
    private const string LeavingKey = "leaving";
    private const string DrainKey = "drain if safe";
    private const string DrainRefusedKey = "drain refused";
    private const string FenceKey = "fence";
    private const string ReattachedKey = "reattached";
    private const string AddressKey = "address";
    private const string BootTimeKey = "boot-time";
    private const string YieldingKey = "gives way to";

    /// <returns>Null for a real hello, whose list begins with the settings that hosts compare.</returns>
    public static PeerMessage? ToMessage(HostHello hello)
    {
        var sender = hello.Sender;
        var first = hello.Limits.FirstOrDefault();
        return first?.Key switch
        {
            null when !hello.IsAnswer => new Query(sender, hello.NodeName),
            null or MissingKey or ForgottenKey or LeavingKey => MissingReportOf(hello),
            DrainKey => new DrainIfSafe(sender, hello.NodeName),
            DrainRefusedKey => new DrainRefused(sender, hello.NodeName, first.Value),
            FenceKey when ulong.TryParse(first.Value, CultureInfo.InvariantCulture, out var key) =>
                hello.IsAnswer ? new FenceConfirmed(sender, key) : new Fence(sender, key),
            ReattachedKey => new Reattached(sender, first.Value),
            AddressKey => new MemberFacts(sender, hello.IsAnswer, hello.NodeName, first.Value, NumberOf(ValueOf(hello, BootTimeKey)) ?? 0),
            YieldingKey => new Yielding(sender, hello.NodeName, first.Value),
            _ => null,
        };
    }

    private static MissingReport MissingReportOf(HostHello hello)
    {
        List<SessionProtocol.MissingRow> missing = [];
        List<HostId> forgotten = [];
        foreach (var (key, value) in hello.Limits)
        {
            // The node's name comes last, and may contain spaces.
            if (value.Split(' ', 5) is not [var address, var digits, .. var rest] || NumberOf(digits) is not { } uid)
                continue;
            if (key == ForgottenKey)
                forgotten.Add(new(address, uid));
            else if (key == MissingKey && rest is [var time, var flag, var name] && NumberOf(time) is { } since && bool.TryParse(flag, out var hasLeft))
                missing.Add(new(name, new(address, uid), since, hasLeft));
        }

        return new(hello.Sender, hello.NodeName, missing, forgotten) { IsLeaving = ValueOf(hello, LeavingKey) is not null };
    }
}
