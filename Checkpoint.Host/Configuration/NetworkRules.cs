using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Host.Configuration;

/// <summary>What a host may listen on and whom it may join; read from the <c>akka</c> block.</summary>
public static class NetworkRules
{
    private const string Transport = SocketTransport.Section;
    public const string Seeds = "akka.cluster.seed-nodes";

    private static readonly IPAddress DebianOwnName = IPAddress.Parse("127.0.1.1");

    /// <param name="config">The node's own; it has no defaults for what makes it this node.</param>
    public static void Check(Config config, HostOptions options, List<string> faults)
    {
        var reader = new OptionsReader(config, faults, Transport);
        CheckAddresses(reader, options);
        CheckSeeds(config, options, faults);
    }

    /// <summary>
    /// Debian's /etc/hosts gives the machine's own name the address 127.0.1.1. Other machines reach that name at another address, which this one cannot know.
    /// </summary>
    /// <returns>Settings that make the host listen on all addresses; null when it need not.</returns>
    public static Config? Listening(Config config, HostOptions options, List<string> faults, List<string> warnings)
    {
        var (hostname, announced) = (config.GetString($"{Transport}.hostname"), config.GetString($"{Transport}.public-hostname", ""));
        if (IsLoopback(hostname) || HostNames.AddressesOf(hostname) is not [var first, ..] || !IPAddress.IsLoopback(first))
            return null;
        var hasOtherMachines = config.GetStringList(Seeds).Select(seed => Address.Parse(seed).Host!).Any(seed => !IsOnThisMachine(seed));
        var cause = $"{Transport}.hostname = {hostname}, is {first} on this machine (see /etc/hosts), which no other machine reaches";
        if (options.Tls is null && hasOtherMachines)
            faults.Add($"{cause}: set it to the address to listen on, and {Transport}.public-hostname = {hostname}");
        if (options.Tls is null || !(hasOtherMachines || first.Equals(DebianOwnName)))
            return null;
        warnings.Add($"{cause}, so the host listens on all addresses. To listen on one, set it to that address, and {Transport}.public-hostname = {hostname}");
        return ConfigurationFactory.ParseString(
            $"{Transport}.hostname = \"{IPAddress.Any}\"\n{Transport}.public-hostname = {HoconText.Quoted(string.IsNullOrEmpty(announced) ? hostname : announced)}");
    }

    /// <summary>Akka binds to hostname and port; public-hostname and public-port, when set, are what the others are told.</summary>
    private static void CheckAddresses(OptionsReader reader, HostOptions options)
    {
        var hostname = reader.Text("hostname");
        var announced = reader.Text("public-hostname");
        if (hostname.Length == 0)
            reader.Fault("hostname", "must be set: it is part of the host's identity");
        foreach (var (key, name) in new[] { ("hostname", hostname), ("public-hostname", announced) }.Where(pair => pair.Item2.Length > 0))
            CheckAddress(reader, key, name, options);
        var (reachedBy, reached) = announced.Length > 0 ? ("public-hostname", announced) : ("hostname", hostname);
        if (IsAny(reached))
            reader.Fault(reachedBy, "is not an address that others can reach: set public-hostname to one");
        else if (HostNames.IsHostName(reached))
            TlsRules.CheckName(reader, reachedBy, reached, options.Tls);

        reader.Number("port", 0, ushort.MaxValue);
        if (reader.Text("public-port").Length > 0)
            reader.Number("public-port", 0, ushort.MaxValue);
    }

    private static void CheckAddress(OptionsReader reader, string key, string name, HostOptions options)
    {
        if (!HostNames.IsHostName(name))
            reader.Fault(key, $"= {name}, must be a host name or an IP address");
        else if (options.InsecureNetwork || options.Tls is not null)
            return;
        else if (IsLoopback(name))
            CheckSecret(reader, key, name, options);
        else
            reader.Fault(key, $"= {name}, is not a loopback address, which needs mutual TLS (checkpoint.tls.enabled = on) or checkpoint.insecure-network = on");
    }

    private static void CheckSecret(OptionsReader reader, string key, string name, HostOptions options)
    {
        if (options.SecretFile.Length == 0)
            reader.Fault(key, $"= {name}, every user of this machine reaches it: set checkpoint.secret-file, or checkpoint.tls.enabled = on, or checkpoint.insecure-network = on");
    }

    private static void CheckSeeds(Config config, HostOptions options, List<string> faults)
    {
        var reader = new OptionsReader(config, faults, "akka.cluster");
        var seeds = reader.Texts("seed-nodes", int.MaxValue);
        if (reader.IsFaulty("seed-nodes"))
            return;

        var tls = options.Tls is not null;
        var scheme = tls ? "akka.ssl.tcp" : "akka.tcp";
        var own = config.GetString($"{Transport}.public-hostname", "") is { Length: > 0 } announced ? announced : config.GetString($"{Transport}.hostname", "") ?? "";
        if (seeds.Count == 0)
            faults.Add($"{Seeds} must name at least one host");
        foreach (var seed in seeds)
        {
            if (!ActorPath.TryParseAddress(seed, out var address) || !HostNames.IsHostName(address.Host ?? "") || address.Port is not (> 0 and <= ushort.MaxValue))
                faults.Add($"{Seeds}: {seed} is not an address like {scheme}://{HostConfiguration.SystemName}@host:port");
            else if (address.System != HostConfiguration.SystemName)
                faults.Add($"{Seeds}: {seed} must name the system {HostConfiguration.SystemName}");
            else if (address.Protocol != scheme)
                faults.Add($"{Seeds}: {seed} must begin with {scheme}:// when checkpoint.tls.enabled is {(tls ? "on" : "off")}");
            else if (IsAny(address.Host!))
                faults.Add($"{Seeds}: {seed} is not an address that a host can be reached at");
            else if (options.Journal.IsSqlite && !IsLoopback(address.Host!) && !HostNames.AddressesOf(address.Host!).Any(IPAddress.IsLoopback))
                faults.Add($"{Seeds}: {seed} is on another machine, which cannot share a SQLite journal: set checkpoint.journal.kind = postgresql, etcd or kubernetes");
            else if (IsLoopback(own) && !IsLoopback(address.Host!) && !IsOnThisMachine(address.Host!))
                faults.Add($"{Seeds}: {seed} is on another machine, which cannot reach this host at {own}: set {Transport}.hostname to an address that it can reach");
        }
    }

    private static bool IsOnThisMachine(string host) => HostNames.AddressesOf(host).Any(KernelProbe.IsOnThisMachine);

    private static bool IsAny(string host) =>
        IPAddress.TryParse(host.Trim('[', ']'), out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));

    /// <summary>Nobody on another machine reaches it.</summary>
    public static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
}
