using System.Threading.Channels;
using Akka.Actor;
using Akka.Remote;
using Checkpoint.Actors.Replication.Links;
using Checkpoint.Actors.Serialization;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Tests.Transport;
using Checkpoint.Transport.Links;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>The links of one host, in an actor system of its own, and what came on them.</summary>
internal sealed class LinkedHost : IAsyncDisposable
{
    public static readonly TimeSpan DeafAfter = TimeSpan.FromSeconds(1);

    public static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(10);

    private const string Agent = "agent";
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(20);

    private readonly Channel<(HostId From, HostMessage Message)> _arrived = Channel.CreateUnbounded<(HostId, HostMessage)>();
    private readonly Channel<LinkBroken> _broken = Channel.CreateUnbounded<LinkBroken>();
    private readonly Lock _thread = new();

    private LinkedHost(RemoteSystem system, LinkSockets sockets)
    {
        (System, Sockets) = (system, sockets);
        Id = new HostId(HostIds.Of(system.Address), AddressUidExtension.Uid(system.System));
        var extended = (ExtendedActorSystem)system.System;
        var serializer = new HostSerializer(extended);
        extended.Serialization.AddSerializer("host", serializer);
        extended.Serialization.AddSerializationMap(typeof(LinkPort), serializer);
        var agent = system.System.ActorOf(Props.Create(() => new Receiver(this)), Agent);
        Links = new HostLinks(Id, extended, $"/user/{Agent}", sockets, input => agent.Tell(input), 10 * AisTime.NanosecondsPerSecond, ForgetAfter.Ticks * 100)
        {
            DeafAfter = DeafAfter.Ticks * 100,
        };
        Links.Begin();
    }

    public RemoteSystem System { get; }

    public LinkSockets Sockets { get; }

    public HostId Id { get; }

    /// <summary>For one thread at a time.</summary>
    public HostLinks Links { get; }

    private static long Now => TimeProvider.System.GetTimestamp();

    /// <param name="settings">Of the transport.</param>
    public static async Task<LinkedHost> StartAsync(string settings = "")
    {
        var system = RemoteSystem.OfOwn(settings);
        return new LinkedHost(system, await system.Transport.ListenForLinksAsync(0));
    }

    public void Send(LinkedHost to, HostMessage message) => Send(to.Id, message);

    public void Send(HostId to, HostMessage message)
    {
        lock (_thread)
            Links.Send(to, message, Now);
    }

    /// <summary>What came next.</summary>
    public async Task<(HostId From, HostMessage Message)> NextAsync()
    {
        using var limit = new CancellationTokenSource(RemoteSystem.Patience);
        return await _arrived.Reader.ReadAsync(limit.Token);
    }

    /// <summary>Something has come that nobody has taken.</summary>
    public bool HasMore => _arrived.Reader.TryPeek(out _);

    public void Quarantine(LinkedHost other)
    {
        lock (_thread)
            Links.Quarantine(other.Id);
    }

    /// <summary>As the agent does all the time; this time it is so much later.</summary>
    public void Tick(TimeSpan later)
    {
        lock (_thread)
            Links.Tick(Now + (later.Ticks * 100));
    }

    public async Task<LinkBroken> BrokenAsync()
    {
        using var limit = new CancellationTokenSource(RemoteSystem.Patience);
        return await _broken.Reader.ReadAsync(limit.Token);
    }

    /// <summary>As if the other one had said where it listens.</summary>
    public void Learn(LinkedHost other)
    {
        lock (_thread)
            Links.OnPort(new LinkPort(true, other.Id, other.Id.Uid, (ushort)other.Sockets.Port), Now);
    }

    /// <summary>As the agents do with all that matters: again until it has had its effect.</summary>
    public static async Task RepeatAsync(Action act, Task effect)
    {
        using var limit = new CancellationTokenSource(RemoteSystem.Patience);
        while (!effect.IsCompleted)
        {
            act();
            await Task.WhenAny(effect, Task.Delay(Again, TimeProvider.System, limit.Token));
            limit.Token.ThrowIfCancellationRequested();
        }

        await effect;
    }

    public async ValueTask DisposeAsync()
    {
        lock (_thread)
            Links.Close();
        await System.DisposeAsync();
    }

    private void Take(object input)
    {
        lock (_thread)
        {
            if (input is LinkEncoded)
                Links.SendLate(Now);
            else if (input is LinkPort port)
                Links.OnPort(port, Now);
            else if (input is LinkBroken broken)
                _broken.Writer.TryWrite(broken);
            else if (input is LinkArrival arrival && Links.Receive(arrival, Now) is { } message)
                _arrived.Writer.TryWrite((arrival.From, message));
        }
    }

    private sealed class Receiver : ReceiveActor
    {
        public Receiver(LinkedHost host) => ReceiveAny(host.Take);
    }
}
