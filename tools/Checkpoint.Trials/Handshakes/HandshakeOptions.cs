using System.Globalization;

namespace Checkpoint.Trials.Handshakes;

/// <summary>What one run of <see cref="HandshakeTrial"/> does, in the network that handshakes.sh has made.</summary>
/// <param name="Rounds">Rolling restarts; in each, one more host joins and leaves <see cref="JoinsPerRound"/> times.</param>
/// <param name="Points">Spread over the bytes of a handshake; at each, every fault, inbound and outbound.</param>
/// <param name="Programs">The directory of <c>writer</c>, built.</param>
public sealed record HandshakeOptions(int Rounds, int Points, int Seed, string Programs, TrialCertificates Certificates, TrialSite Site)
{
    public const int JoinsPerRound = 2;

    /// <summary>Handshakes that are broken off at a time, each way.</summary>
    public const int Lanes = 8;

    private const int Port = 4711;
    private const int LinkPort = 4712;
    private const int Members = 3;

    /// <summary>The trial's own address; .NET clients are there, too.</summary>
    public const string OwnAddress = "10.77.0.1";

    /// <summary>Where the others reach the host that comes and goes: a relay of the trial.</summary>
    public static string GuestAddress => Of(4);

    /// <summary>Where that host listens.</summary>
    public static string GuestListens => Of(14);

    /// <summary>As <see cref="GuestAddress"/> and <see cref="GuestListens"/>, for the others' links.</summary>
    public static (string Address, string Listens) GuestLinks => (Of(4, LinkPort), Of(14, LinkPort));

    public static string PeerAddress => Of(1);

    /// <summary>Three hosts, and the one that comes and goes.</summary>
    public IReadOnlyList<TrialPlace> Places =>
    [
        .. Enumerable.Range(1, Members).Select(number => PlaceOf(number, 10 + number)),
        PlaceOf(
            4,
            4,
            "akka.remote.checkpoint-tcp.hostname=10.77.0.14",
            "akka.remote.checkpoint-tcp.public-hostname=10.77.0.4",
            string.Create(CultureInfo.InvariantCulture, $"checkpoint.link.port={LinkPort}")),
    ];

    /// <summary>With what the hosts and clients of such a site need.</summary>
    /// <param name="journal">The directory of PostgreSQL's socket.</param>
    public static HandshakeOptions Of(int rounds, int points, int seed, string programs, string certificates, string journal, TrialSite site)
    {
        var files = new TrialCertificates(certificates);
        return new HandshakeOptions(rounds, points, seed, programs, files, files.On(site, OwnAddress) with { Journal = TrialSite.PostgreSql(journal) });
    }

    public static string LaneAddress(int lane) => Of(101 + lane);

    private static string Of(int last, int port = Port) => string.Create(CultureInfo.InvariantCulture, $"10.77.0.{last}:{port}");

    private TrialPlace PlaceOf(int number, int last, params string[] more)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"node{number}");
        return new TrialPlace(string.Create(CultureInfo.InvariantCulture, $"10.77.0.{last}"), Port)
        {
            Launcher = ["ip", "netns", "exec", $"ckpt-{name}"],
            Settings = [Certificates.SettingOf(name), .. more],
        };
    }
}
