using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of <see cref="NodeHosts"/> and <see cref="NodeDelays"/>.</summary>
internal static class HostReportCodec
{
    private const int RowMinBytes = 26;

    public static void Write(WireWriter to, NodeHosts hosts)
    {
        to.I32(hosts.Protocol);
        to.List(hosts.Rows, static (to, row) =>
        {
            to.Host(row.Host);
            to.Bool(row.Release is not null);
            if (row.Release is { } release)
            {
                to.Text(release.Version);
                to.I32(release.OldestProtocol);
                to.I32(release.NewestProtocol);
            }

            to.U8((byte)row.Readiness);
            to.I32(row.CheckpointsLeft);
            to.I64(row.BytesCopied);
        });
    }

    public static NodeHosts Read(ref WireReader from) => new(from.I32(), from.List(RowMinBytes, static (ref from) =>
        new HostReport(from.Host(), from.Bool() ? new(from.Text(), from.I32(), from.I32()) : null, (HostReadiness)from.U8())
        {
            CheckpointsLeft = from.I32(),
            BytesCopied = from.I64(),
        }));

    public static void Write(WireWriter to, NodeDelays delays) => to.List(delays.Rows, static (to, row) =>
    {
        to.Host(row.One);
        to.Host(row.Other);
        to.I64(row.Delay);
    });

    public static NodeDelays ReadDelays(ref WireReader from) =>
        new(from.List(RowMinBytes, static (ref from) => new LinkDelay(from.Host(), from.Host(), from.I64())));

    public static long SizeOf(NodeHosts hosts) =>
        8 + hosts.Rows.Sum(row => 40L + (4L * (row.Host.Address.Length + (row.Release?.Version.Length ?? 0))));
}
