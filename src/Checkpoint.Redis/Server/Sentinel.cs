using System.Net;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>
/// Answers as a Sentinel. Every host takes every command, but clients expect one master, so all name the oldest host. Thread-safe.
/// </summary>
internal sealed class Sentinel(IRedisHost host, DnsEndPoint self)
{
    private const string Service = "checkpoint";

    /// <summary>A host that has not served for this long may be cut off, so it sends clients to the next Sentinel.</summary>
    private static readonly TimeSpan DownAfter = TimeSpan.FromSeconds(3);

    private volatile IReadOnlyList<DnsEndPoint> _hosts = [self];
    private long _servedAt = host.Clock.GetTimestamp();
    private volatile bool _hasServed;

    public bool NamesThisHost => _hasServed && !IsDown && _hosts[0].Equals(self);

    private bool IsDown => host.Clock.GetElapsedTime(Volatile.Read(ref _servedAt)) > DownAfter;

    /// <summary>Whether libraries use this channel or pattern only to hear of a new master. StackExchange.Redis has one of its own.</summary>
    public static bool IsOwnChannel(string name) =>
        name is "+*" or "+sdown" or "-sdown" or "+odown" or "-odown" or "+switch-master" or "__Booksleeve_MasterChanged";

    public static string IdOf(DnsEndPoint endpoint) => Script.HashOf(Encoding.UTF8.GetBytes($"{endpoint.Host}:{endpoint.Port}"));

    /// <returns>If the master has changed, the messages that a real Sentinel publishes. Libraries listen to different ones.</returns>
    public (string Channel, string Message)[] Update()
    {
        if (host.Endpoints() is not [var master, ..] hosts)
            return [];
        var old = _hosts[0];
        _hosts = hosts;
        _hasServed = true;
        Volatile.Write(ref _servedAt, host.Clock.GetTimestamp());
        if (master.Equals(old))
            return [];

        var failed = $"{Service} {old.Host} {old.Port}";
        return
        [
            ("+sdown", $"master {failed}"),
            ("+odown", $"master {failed} #quorum {hosts.Count}/{(hosts.Count / 2) + 1}"),
            ("+switch-master", $"{failed} {master.Host} {master.Port}"),
        ];
    }

    public Reply Masters() => new Reply.List([Master()]);

    public Reply Master(byte[] service) => Of(service, Master());

    public Reply Address(byte[] service) => service.Quoted() == Service && !IsDown && _hosts[0] is var master
        ? new Reply.List([master.Host, $"{master.Port}"])
        : new Reply.Null(IsList: true);

    public Reply Sentinels(byte[] service) => Of(
        service, new Reply.List([.. _hosts.Except([self]).Select(other => new Reply.Map(Fields(IdOf(other), other, "sentinel")))]));

    /// <summary>There are none: clients check that a replica calls itself one.</summary>
    public static Reply Replicas(byte[] service) => Of(service, new Reply.List([]));

    private static Reply Of(byte[] service, Reply reply) =>
        service.Quoted() == Service ? reply : new Reply.Error("ERR No such master with that name");

    private static Reply[] Fields(string name, DnsEndPoint endpoint, string flags) =>
        ["name", name, "ip", endpoint.Host, "port", $"{endpoint.Port}", "runid", IdOf(endpoint), "flags", flags];

    private Reply.Map Master()
    {
        var hosts = _hosts;
        return new(
        [
            .. Fields(Service, hosts[0], IsDown ? "s_down,master" : "master"),
            "role-reported", "master", "num-slaves", "0", "num-other-sentinels", $"{hosts.Count - 1}", "quorum", $"{(hosts.Count / 2) + 1}",
        ]);
    }
}
