using Checkpoint.Transport.Tls;

namespace Checkpoint.Trials;

/// <summary>What certificates.sh has made: <c>NAME.pem</c> with its key, for the hosts and <c>peer</c>, and <c>authority.pem</c>.</summary>
public sealed record TrialCertificates(string Directory)
{
    /// <summary>Of the trial's own clients.</summary>
    public TlsOptions Peer => new() { Certificate = FileOf("peer"), Key = FileOf("peer"), Authority = FileOf("authority") };

    /// <summary>A site whose hosts speak mutual TLS; each place has a <see cref="SettingOf"/> its host.</summary>
    public TrialSite On(TrialSite site, string clientAddress) => site with
    {
        ClientTls = Peer,
        ClientAddress = clientAddress,
        Settings = [.. site.Settings, "checkpoint.tls.enabled=on", $"checkpoint.tls.authority={FileOf("authority")}"],
    };

    public string SettingOf(string host) => $"checkpoint.tls.certificate={FileOf(host)}";

    /// <summary>Members of etcd in the namespaces of <see cref="Partitions.PartitionNetwork"/>, each with the certificate of its machine.</summary>
    public EtcdMembers Etcd(string directory, IEnumerable<int> machines) => new(
        Path.Combine(directory, "etcd"),
        [
            .. from machine in machines
               let place = Partitions.PartitionNetwork.PlaceOf(machine, 0)
               let file = FileOf(FormattableString.Invariant($"node{machine}"))
               select new EtcdMembers.Place(place.Address, [2379, 2380, 2381], file, file) { Launcher = place.Launcher },
        ],
        FileOf("authority"));

    private string FileOf(string name) => Path.Combine(Directory, $"{name}.pem");
}
