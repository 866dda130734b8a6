namespace Checkpoint.Trials.Partitions;

/// <summary>
/// Overwrites two bytes in some of the TCP packets that a host sends and gets, by nftables in its namespace. Nobody verifies checksums on a veth, so the receiver's
/// TLS reads them.
/// </summary>
public static class PacketDamage
{
    private const int IpHeadBytes = 20;

    /// <summary>With timestamps, as nearly all packets have it; others are spared.</summary>
    private const int TcpHeadBytes = 32;

    /// <summary>The host may have ended just now, and is silent until it has started again.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>Ends when the first packet is damaged.</summary>
    /// <param name="offset">Bytes into what a packet carries; even.</param>
    /// <exception cref="TrialException">None is.</exception>
    public static async Task BeginAsync(int host, int percent, int offset, CancellationToken cancel)
    {
        var at = TcpHeadBytes + offset;
        var rule = $"meta l4proto tcp tcp doff {TcpHeadBytes / 4} ip length >= {IpHeadBytes + at + 2} numgen random mod 100 < {percent} counter name hit @th,{8 * at},16 set 0x5a5a";
        await NftAsync(host, $"add table ip damage; add counter ip damage hit; {Chain("prerouting", rule)}; {Chain("postrouting", rule)}", cancel);
        await Wait.ForAsync($"a packet to be damaged by: {rule}", async () => await CountAsync(host, cancel) > 0, Patience, cancel);
    }

    /// <returns>How many packets were damaged.</returns>
    public static async Task<long> EndAsync(int host, CancellationToken cancel)
    {
        var packets = await CountAsync(host, cancel);
        await NftAsync(host, "delete table ip damage", cancel);
        return packets;
    }

    private static string Chain(string hook, string rule) => $"add chain ip damage {hook} {{ type filter hook {hook} priority 0; }}; add rule ip damage {hook} {rule}";

    private static async Task<long> CountAsync(int host, CancellationToken cancel)
    {
        var words = (await NftAsync(host, "list counter ip damage hit", cancel)).Split();
        return long.Parse(words[Array.IndexOf(words, "packets") + 1], CultureInfo.InvariantCulture);
    }

    private static Task<string> NftAsync(int host, string commands, CancellationToken cancel) => PartitionNetwork.InsideAsync(host, ["nft", commands], cancel);
}
