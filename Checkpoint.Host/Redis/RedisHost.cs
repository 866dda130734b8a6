using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Host.Redis;

/// <summary>This host as the Redis server sees it.</summary>
internal sealed class RedisHost(CheckpointNode node, HostConfiguration configuration, DnsEndPoint self, SocketGroup sockets) : IRedisHost
{
    private readonly EventLoop _loop = EventLoop.Of(node.System);
    private readonly PeerHellos _hellos = new();
    private readonly ConcurrentDictionary<CheckpointName, ContentUsage?> _usages = new();
    private readonly OncePerMinute _warnings = new(node.Services.Clock);
    private readonly ILoggingAdapter _log = Akka.Event.Logging.GetLogger(node.System, typeof(RedisServer));
    private readonly SharedSecret? _secret = configuration.Options.SecretFile is { Length: > 0 } file ? SecretFile.Read(file) : null;

    public TimeProvider Clock => node.Services.Clock;

    public long InFlightMaxBytes => configuration.Node.Sessions.InFlightBytesMax;

    public long MemoryMaxBytes => configuration.Node.Machine.BytesMax;

    public long MemoryBytes => node.Services.Machine!.ContentBytes;

    public bool HasLease => node.Services.Machine!.HasLease;

    /// <summary>Of two hosts each needs the other for its lease. Among more, one silent host leaves a majority.</summary>
    public TimeSpan FailoverWithoutLease => node.Services.Machine!.StartedView is { Hosts.Length: > 2 }
        ? TimeSpan.Zero
        : AisTime.ToTimeSpan(configuration.Node.Machine.Detection);

    public HostId Self => node.Services.Self;

    public int CopiesOf(IEnumerable<CheckpointName> names) => node.Services.Machine!.CopiesOf(names);

    public IReadOnlyList<HostId> Peers()
    {
        var others = Others();
        var withoutRedis = _hellos.Learn(node, others).Where(hello => hello.RedisEndpoint is null).Select(hello => hello.Sender);
        return [.. others.Except(withoutRedis)];
    }

    public void Send(HostId peer, PeerMessage.ForRedis message)
    {
        var address = HostIds.AddressOf(peer, Cluster.Get(node.System).SelfAddress);
        node.System.ActorSelection(SessionRegistry.PathAt(address)).Tell(message, ActorRefs.NoSender);
    }

    public IReadOnlyList<DnsEndPoint>? Endpoints()
    {
        if (node.Services.Machine!.ServingView is not { } view)
            return null;
        var hellos = _hellos.Learn(node, view.Hosts);
        return
        [
            .. view.Hosts
                .Select(host => host == node.Services.Self ? self : EndpointOf(hellos.FirstOrDefault(hello => hello.Sender == host)))
                .OfType<DnsEndPoint>(),
        ];
    }

    public bool IsSecret(ReadOnlySpan<byte> password)
    {
        var text = Encoding.Latin1.GetString(password).Trim();
        return _secret is not null && text.Length == 2 * SharedSecret.Bytes && text.All(char.IsAsciiHexDigit)
            && _secret.IsProof(new SharedSecret(Convert.FromHexString(text)).Prove([]), []);
    }

    public ContentUsage? UsageOf(CheckpointName name)
    {
        var isCurrent = node.Services.Machine!.TryGetUsage(name, out var usage);
        if (isCurrent)
            _usages[name] = usage;
        return isCurrent ? usage : _usages.GetValueOrDefault(name);
    }

    public long? PrimaryClockOffset(CheckpointName name) => node.Services.Machine!.PrimaryClockOffset(name);

    public long FootprintOf(int keyLength, long size) => SectionTable.FootprintOf(keyLength, size);

    public void RecordLatency(string user, TimeSpan latency, int commands) =>
        node.Services.Counters.RedisCommands.GetOrAdd(user, static _ => new()).Record(AisTime.FromTimeSpan(latency), commands);

    public (long Median, long P99) LatencyOf(string user) =>
        node.Services.Counters.RedisCommands.GetValueOrDefault(user)?.Read() is { } spread ? (spread.Percentile(50), spread.Percentile(99)) : default;

    public IHostSession StartSession() => new InProcessSession(node.Services, configuration.Node.Sessions.OutstandingMax);

    public void Post(Action action) => _loop.Post(action);

    public IDisposable? Watch(Socket socket, Action<bool> changed) => sockets.Add(socket.SafeHandle, changed);

    public void Inform(string message) => _log.Info("{0}", message);

    public void Warn(string message)
    {
        if (_warnings.Take(message) is { } line)
            _log.Warning("{0}", line);
    }

    public void ReportBug(string what, Exception bug)
    {
        var line = _warnings.Take($"{what}: {bug}");
        if (line is not null)
            _log.Error("{0}", line);
    }

    private List<HostId> Others() => [.. node.Services.Machine!.LastStartedView?.Hosts.Where(host => host != Self) ?? []];

    /// <returns>Null if it has none, or one on the loopback of what may be another machine.</returns>
    private static DnsEndPoint? EndpointOf(HostHello? hello) =>
        hello?.RedisEndpoint is { } endpoint
        && (!NetworkRules.IsLoopback(endpoint.Host) || NetworkRules.IsLoopback(hello.Sender.Address[..hello.Sender.Address.LastIndexOf(':')]))
            ? endpoint
            : null;
}
