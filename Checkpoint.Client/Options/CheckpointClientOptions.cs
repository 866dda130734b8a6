using System.Net;
using Akka.Actor;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Client;

/// <summary>How a .NET application reaches the cluster. Checked as a whole when the client is made.</summary>
public sealed record CheckpointClientOptions
{
    /// <summary>What carries the calls to the host that serves this client.</summary>
    public ClientTransport Transport { get; init; } = ClientTransport.Auto;

    /// <summary>The local socket of the host on this machine, for <see cref="ClientTransport.Socket"/>.</summary>
    /// <value>By default what the environment variable CHECKPOINT_SOCKET says, else that of an installed host, else that of this user's <c>checkpoint serve</c>.</value>
    public string SocketPath { get => field ?? DefaultSocket.Find(Environment.GetEnvironmentVariable("HOME")); init => field = value ?? ""; } =
        Environment.GetEnvironmentVariable("CHECKPOINT_SOCKET") is { Length: > 0 } path ? path : null;

    /// <summary>Hosts to join through, each <c>host:port</c> of its remoting; more are learned from the first that answers.</summary>
    /// <value>At most 64. Without any, the client uses <see cref="SocketPath"/>. Give at least two, so that the death of one host does not keep the application from starting.</value>
    public IReadOnlyList<string> ContactPoints { get; init; } = [];

    /// <summary>The name of the hosts' actor system.</summary>
    public string ClusterName { get; init; } = "checkpoint";

    /// <summary>What stands in the hosts' logs and in <c>checkpoint status</c>.</summary>
    /// <value>1 to 128 bytes of UTF-8; program and process id by default.</value>
    public string ClientName { get; init; } = $"{AppDomain.CurrentDomain.FriendlyName}/{Environment.ProcessId}";

    /// <summary>An address of this machine that the hosts can reach; the port is chosen by the system.</summary>
    /// <value>By default loopback, or the address of <see cref="ActorSystem"/>.</value>
    public string ClientAddress { get; init; } = "127.0.0.1";

    /// <summary>
    /// The file of the hosts' <c>checkpoint.secret-file</c>, which a host makes at its first start (a client waits for it) and this program's user must be allowed to read.
    /// Empty: they ask for none. Unused if <see cref="ActorSystem"/> has credentials of its own.
    /// </summary>
    /// <value>By default what the environment variable CHECKPOINT_SECRET_FILE says.</value>
    public string SecretFile { get; init => field = value ?? ""; } = Environment.GetEnvironmentVariable("CHECKPOINT_SECRET_FILE") ?? "";

    /// <summary>Mutual TLS, as the hosts' <c>checkpoint.tls</c>; null: plain.</summary>
    /// <remarks>Unused if <see cref="ActorSystem"/> has credentials of its own.</remarks>
    public TlsOptions? Tls { get; init; }

    /// <summary>Time for <see cref="CheckpointClient.ConnectAsync(CheckpointClientOptions, CancellationToken)"/> until a host has to serve.</summary>
    /// <value>At least 1 ms, at most 10 minutes.</value>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Deadline of each call. It is told to the host, and checked where the call is executed.</summary>
    /// <value>At least 10 ms, at most 10 minutes.</value>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>One attempt to join at most (the first ones are shorter); after it the next begins.</summary>
    /// <value>At least 100 ms, at most 1 minute. Lower than the cluster's answer time, and no attempt ever succeeds.</value>
    public TimeSpan JoinTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Silence of the serving host after which the client moves to another. The host may ask for less. A broken connection is seen
    /// earlier; this is for the host that hangs and the network that swallows.
    /// </summary>
    /// <value>At least 200 ms, at most 1 minute. A client that stalls for longer than this (a debugger, a long collection) moves needlessly.</value>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromMilliseconds(1500);

    /// <summary>
    /// While answers come in a row over a host's local socket, a thread looks for the next one for so long before it blocks. For calls one after the other
    /// it is a thread of the pool. Other threads get the core meanwhile. Calls are then quicker, and that thread seems busy under a steady load.
    /// </summary>
    /// <value>At most 1 ms; zero: it always blocks at once.</value>
    public TimeSpan BusyPoll { get; init; } = TimeSpan.FromMicroseconds(300);

    /// <summary>Calls that wait at most, on top of those that the host takes at a time; past it they end in TRY_AGAIN at once.</summary>
    /// <value>1 to 1,000,000.</value>
    public int WaitingCallsMax { get; init; } = 16_384;

    /// <summary>Bytes of answers that may be on their way in pieces.</summary>
    /// <value>Bytes; at least 1 MiB, at most 2,147,483,591.</value>
    public long AnswerBytesMax { get; init; } = 1L << 30;

    /// <summary>The clock of deadlines, heartbeats and leases.</summary>
    /// <value>By default the system's. The client then counts a suspend of the machine, and its timers do not need the thread pool.</value>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Gets a sentence when an attribute of a checkpoint has no effect, such as a shorter retention than it has.</summary>
    /// <value>By default the application's log with <c>AddCheckpointClient</c>, and otherwise standard error.</value>
    public Action<string>? OnWarning { get; init; }

    /// <summary>
    /// An actor system to live in instead of an own one. The client does not end it, and outlives its shutdown. If its remoting cannot
    /// prove <see cref="SecretFile"/> or <see cref="Tls"/>, the client starts its own beside it.
    /// </summary>
    public ActorSystem? ActorSystem { get; init; }

    /// <summary>HOCON laid over the own actor system's configuration, for example a log level.</summary>
    /// <value>The keys of Akka's DotNetty transport are refused, because the client does not use it.</value>
    public string Hocon { get; init => field = value ?? ""; } = "";

    /// <summary>It has only the host behind <see cref="SocketPath"/>. Certificates are for other machines, so with them the contact points must be named.</summary>
    internal bool IsLocal => Transport == ClientTransport.Socket || (Transport == ClientTransport.Auto && ContactPoints is [] && Tls is null);

    /// <summary>Reads a connection string, such as <c>ckpt-a:4711,ckpt-b:4711;SecretFile=secret;CallTimeout=2s</c>.</summary>
    /// <param name="connectionString">The contact points, and then options by their names; those of <see cref="Tls"/> as <c>Tls.Certificate</c>. Quote a value that has a semicolon.</param>
    /// <exception cref="FormatException">It names every unknown key and wrong value.</exception>
    public static CheckpointClientOptions Parse(string connectionString)
    {
        ArgumentNullException.ThrowIfNull(connectionString);
        List<string> faults = [];
        var options = ConnectionString.Read(connectionString, "connection string", new(), faults);
        return faults.Count == 0 ? options : throw new FormatException(string.Join("; ", faults));
    }

    /// <summary>Whom it connects to. It leaves out <see cref="Hocon"/>, which may hold a password.</summary>
    public override string ToString() =>
        $"CheckpointClientOptions {{ Transport = {Transport}, SocketPath = {SocketPath}, ContactPoints = [{string.Join(", ", ContactPoints ?? [])}], ClientName = {ClientName}, Tls = {Tls} }}";

    /// <summary>Every fault in one message.</summary>
    /// <exception cref="ArgumentException">A value is outside the range that its property states.</exception>
    public void Validate()
    {
        var faults = Faults().ToList();
        if (faults.Count > 0)
            throw new ArgumentException($"checkpoint client options: {string.Join("; ", faults)}");
    }

    internal static (string Host, int Port)? ParseContact(string contact) => Protocol.HostNames.ParseEndpoint(contact);

    /// <summary>Each begins with the property's name.</summary>
    internal IEnumerable<string> Faults() => NullFaults() is [_, ..] nulls ? nulls : ValueFaults();

    private List<string> NullFaults()
    {
        (string Name, object? Value)[] values =
        [
            (nameof(ContactPoints), ContactPoints), (nameof(ClusterName), ClusterName), (nameof(ClientName), ClientName), (nameof(ClientAddress), ClientAddress), (nameof(Clock), Clock),
            .. (ContactPoints ?? []).Select((contact, index) => ($"{nameof(ContactPoints)}:{index}", (object?)contact)),
        ];
        return [.. values.Where(option => option.Value is null).Select(option => $"{option.Name} is null: give it a value, or leave it out")];
    }

    private IEnumerable<string> ValueFaults()
    {
        if (!Enum.IsDefined(Transport))
            yield return $"Transport {(int)Transport} is unknown";
        if (!IsLocal && !Connection.ClusterSupport.IsThere)
            yield return $"Transport = {Transport}: a trimmed program has no Akka.NET, by which the client finds hosts: set it to {ClientTransport.Socket}, and SocketPath to the socket of this machine's host";
        if (IsLocal && SocketPath.Length == 0)
            yield return "SocketPath is empty";
        if (ContactPoints.Count > 64 || (ContactPoints.Count == 0 && !IsLocal))
            yield return $"ContactPoints has {ContactPoints.Count} entries, must have 1 to 64, each as 127.0.0.1:4711; or Transport = Socket, for the host of this machine";
        foreach (var contact in ContactPoints.Where(contact => ParseContact(contact) is null))
            yield return $"ContactPoints: '{Protocol.Passwords.Hidden(contact)}' is not host:port";
        if (!ClusterName.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_') || ClusterName.Length == 0)
            yield return $"ClusterName '{ClusterName}' must consist of letters, digits, - and _";
        if (System.Text.Encoding.UTF8.GetByteCount(ClientName) is 0 or > Protocol.SessionCodec.ClientNameMaxBytes)
            yield return $"ClientName must have 1 to {Protocol.SessionCodec.ClientNameMaxBytes} bytes";
        if (!Protocol.HostNames.IsHostName(ClientAddress))
            yield return $"ClientAddress '{ClientAddress}' is not a host name or address";
        else if (IPAddress.TryParse(ClientAddress, out var any) && (any.Equals(IPAddress.Any) || any.Equals(IPAddress.IPv6Any)))
            yield return $"ClientAddress '{ClientAddress}' is not an address that a host can answer to";
        else if (ActorSystem is null && IsLoopback(ClientAddress) && ContactPoints.Any(contact => ParseContact(contact) is { } to && !IsLoopback(to.Host) && !ResolvesToLoopback(to.Host)))
            yield return $"ClientAddress '{ClientAddress}' is loopback, but a contact point is not: name an address of this machine that the hosts reach";
        foreach (var fault in Range(nameof(ConnectTimeout), ConnectTimeout, TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(10))
            .Concat(Range(nameof(CallTimeout), CallTimeout, TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(10)))
            .Concat(Range(nameof(JoinTimeout), JoinTimeout, TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1)))
            .Concat(Range(nameof(BusyPoll), BusyPoll, TimeSpan.Zero, Checkpoint.Transport.Links.BusyPoll.WindowMax))
            .Concat(Range(nameof(SilenceMax), SilenceMax, TimeSpan.FromMilliseconds(200), TimeSpan.FromMinutes(1))))
            yield return fault;
        if (WaitingCallsMax is < 1 or > 1_000_000)
            yield return $"WaitingCallsMax = {WaitingCallsMax}, must be 1 to 1,000,000";
        if (AnswerBytesMax < 1 << 20 || AnswerBytesMax > Array.MaxLength)
            yield return $"AnswerBytesMax = {AnswerBytesMax}, must be {1 << 20} to {Array.MaxLength}";
        if (Tls is { Certificate.Length: 0 })
            yield return "Tls.Certificate is empty, must be a file";
        else if (Tls is { Authority.Length: 0 } && !IsLocal && ActorSystem is null)
            yield return "Tls.Authority is empty, must be the file of the hosts' certificate authority";
        if (HoconFault() is { } unread)
            yield return unread;
    }

    private string? HoconFault()
    {
        try
        {
            return DotNettyKeys.FaultOf(new Protocol.HoconText().Read(Hocon, nameof(Hocon)));
        }
        catch (Protocol.HoconException fault)
        {
            return fault.Message;
        }
    }

    private static IEnumerable<string> Range(string name, TimeSpan value, TimeSpan min, TimeSpan max)
    {
        if (value < min || value > max)
            yield return $"{name} = {value}, must be {min} to {max}";
    }

    private static bool ResolvesToLoopback(string host) => Protocol.HostNames.AddressesOf(host).Any(IPAddress.IsLoopback);

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
}
