using Akka.Actor;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Xunit;

namespace Checkpoint.Tests.Client;

/// <summary>The client over real remoting, against hosts that answer what the test says.</summary>
public sealed class CheckpointClientTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly CheckpointName Name = new("calls");
    private static readonly IncarnationId Incarnation = new(new Guid(9, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11));
    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 100, 0, 10, 10, 10);

    private FakeHost _one = null!;
    private FakeHost _two = null!;

    public async Task InitializeAsync()
    {
        _one = await FakeHost.StartAsync("node1");
        _two = await FakeHost.StartAsync("node2", _one);
        _one.Answers = _two.Answers = Serve;
    }

    public async Task DisposeAsync()
    {
        await _one.DisposeAsync();
        await _two.DisposeAsync();
    }

    [Fact(DisplayName = "It joins through whichever contact point lives, opens, writes and reads; data above a frame goes in pieces both ways")]
    public async Task Serves()
    {
        await using var client = await CheckpointClient.ConnectAsync(Options(_one.Contact, "127.0.0.1:1"));
        Assert.Equal(ConnectionStatus.Connected, client.Status);
        await using var handle = await client.OpenOrCreateAsync(Name, CheckpointAttributes.Of(Attributes));
        Assert.Equal((Incarnation, CheckpointAttributes.Of(Attributes)), (handle.Incarnation, handle.Attributes));
        var open = (SessionProtocol.Open)(await NextAsync(client)).Command;
        Assert.Equal((OpenFlags.Read | OpenFlags.Write | OpenFlags.Create, Attributes), (open.Flags, open.Attributes));
        Assert.IsType<SessionProtocol.GetStatus>((await NextAsync(client)).Command);

        var big = new byte[5_000_000];
        new Random(7).NextBytes(big);
        var given = (byte[])big.Clone();
        var writing = handle.WriteAsync(new SectionId("s"), 3, given);
        // The caller's thread copied it: the connection's, which sends the heartbeats, has nothing large to do.
        Array.Clear(given);
        var reading = handle.ReadAsync(new SectionId("s"));
        await writing;
        Assert.Equal(Answered, (await reading).ToArray());

        var request = await NextAsync(client);
        var write = Assert.IsType<ContentOp.Write>(((SessionProtocol.Change)request.Command).Op);
        Assert.True(write.Elements[0].Data.Span.SequenceEqual(big));
        Assert.InRange(request.Budget, 1, AisTime.FromTimeSpan(TimeSpan.FromSeconds(20)));
        Assert.IsType<SessionProtocol.Read>((await NextAsync(client)).Command);
    }

    [Fact(DisplayName = "A status of the service is an exception with its code, reason and index; TryOpen makes NOT_EXIST a null")]
    public async Task Throws()
    {
        await using var client = await CheckpointClient.ConnectAsync(Options(_one.Contact));
        _one.Answers = _two.Answers = request => request.Command is SessionProtocol.Open { Attributes: null }
            ? new SessionProtocol.Answer(request.Id, AisStatus.NotExist, "nobody made it")
            : new SessionProtocol.Answer(request.Id, AisStatus.InvalidParam, "limit 5", 3);

        Assert.Null(await client.TryOpenAsync(Name));
        var fault = await Assert.ThrowsAsync<CheckpointException>(() => client.OpenOrCreateAsync(Name, CheckpointAttributes.Of(Attributes)).AsTask());
        Assert.Equal((AisStatus.InvalidParam, "limit 5", 3), (fault.Status, fault.Reason, fault.ErroneousIndex));
    }

    [Fact(DisplayName = "Metrics and traces called Checkpoint have each call with its kind and status")]
    public async Task Telemetry()
    {
        var measured = new System.Collections.Concurrent.ConcurrentQueue<(string, string, bool)>();
        using var meters = new System.Diagnostics.Metrics.MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument is { Meter.Name: "Checkpoint", Name: "checkpoint.client.call.duration" })
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        meters.SetMeasurementEventCallback<double>((_, seconds, tags, _) =>
        {
            measured.Enqueue(((string)tags[0].Value!, (string)tags[1].Value!, seconds >= 0 && seconds < Patience.TotalSeconds));
        });
        meters.Start();
        var traced = new System.Collections.Concurrent.ConcurrentQueue<(string, object?, System.Diagnostics.ActivityStatusCode)>();
        using var traces = new System.Diagnostics.ActivityListener
        {
            ShouldListenTo = source => source.Name == "Checkpoint",
            Sample = (ref System.Diagnostics.ActivityCreationOptions<System.Diagnostics.ActivityContext> _) => System.Diagnostics.ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = activity => traced.Enqueue((activity.OperationName, activity.GetTagItem("checkpoint.status"), activity.Status)),
        };
        System.Diagnostics.ActivitySource.AddActivityListener(traces);

        await using var client = await CheckpointClient.ConnectAsync(Options(_one.Contact));
        _one.Answers = _two.Answers = request => new SessionProtocol.Answer(request.Id, AisStatus.NotExist, "nobody made it");
        await Assert.ThrowsAsync<CheckpointException>(() => client.UnlinkAsync(Name).AsTask());
        Assert.Null(await client.TryOpenAsync(Name));
        _one.Answers = _two.Answers = request => request.Command is SessionProtocol.Open
            ? new SessionProtocol.Answer(request.Id, AisStatus.Ok, Body: new SessionProtocol.Opened(1, Incarnation, Attributes))
            : new SessionProtocol.Answer(request.Id, AisStatus.FailedOperation);
        await using var handle = await client.OpenAsync(Name);
        Assert.False(await handle.TryDeleteSectionAsync("s", new SectionPosition(handle.Incarnation, 1)));
        using var parent = new System.Diagnostics.Activity("order").Start();
        parent.ActivityTraceFlags = System.Diagnostics.ActivityTraceFlags.Recorded;
        _one.Answers = _two.Answers = request => new SessionProtocol.Answer(request.Id, AisStatus.NoResources, "full");
        await Assert.ThrowsAsync<CheckpointException>(() => client.UnlinkAsync(Name).AsTask());

        // The host's log names the trace of what it refused, and of nothing else.
        var told = await (await Task.WhenAny(_one.Traced.Task, _two.Traced.Task).WaitAsync(Patience));
        Assert.Equal(("Unlink", AisStatus.NoResources, parent.TraceId.ToHexString()), (told.Call, told.Status, told.Trace));
        // Other tests of this process may call as well.
        Assert.Contains(("Unlink", "NotExist", true), measured);
        Assert.Contains(("DeleteSection", "FailedOperation", true), measured); // Conditional or not.
        Assert.Contains(("UnlinkAsync calls", (object?)"NotExist", System.Diagnostics.ActivityStatusCode.Error), traced);
        Assert.Contains(("TryOpenAsync calls", (object?)"NotExist", System.Diagnostics.ActivityStatusCode.Unset), traced);
    }

    [Theory(DisplayName = "Who waits for its turn stops waiting at once, and with a create on its way within the time of a call, whatever the service does")]
    [InlineData(AisStatus.Exist, 0)]
    [InlineData(null, 1)]
    [Trait("Category", "Long")]
    public async Task Stops_waiting(AisStatus? created, int deletionsMin)
    {
        using var cancel = new CancellationTokenSource();
        var deletions = 0;
        await using var client = await CheckpointClient.ConnectAsync(Options(_one.Contact) with { CallTimeout = TimeSpan.FromSeconds(2) });
        _one.Answers = _two.Answers = request =>
        {
            switch (request.Command)
            {
                case SessionProtocol.Change { Op: ContentOp.CreateSection } when created is null:
                    cancel.Cancel();
                    return null;
                case SessionProtocol.Change { Op: ContentOp.CreateSection }:
                    return new SessionProtocol.Answer(request.Id, created.Value);
                case SessionProtocol.FindOwner:
                    cancel.Cancel();
                    return new SessionProtocol.Answer(request.Id, AisStatus.BadOperation, "another's");
                case SessionProtocol.Change { Op: ContentOp.DeleteEphemeral }:
                    Interlocked.Increment(ref deletions);
                    return new SessionProtocol.Answer(request.Id, AisStatus.TryAgain);
                default:
                    return Serve(request);
            }
        };

        var waiting = client.RunAsActiveAsync("nobody", (_, _) => Task.FromResult(0), cancel.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(Patience));
        Assert.InRange(deletions, deletionsMin, deletionsMin * int.MaxValue);
    }

    [Theory(DisplayName = "A standby keeps waiting while the hosts are short of memory")]
    [InlineData(AisStatus.NoResources)]
    [InlineData(AisStatus.NoMemory)]
    public async Task Standby_on_full_hosts(AisStatus shortage)
    {
        using var cancel = new CancellationTokenSource();
        var claims = 0;
        await using var client = await CheckpointClient.ConnectAsync(Options(_one.Contact));
        _one.Answers = _two.Answers = request =>
        {
            if (request.Command is not SessionProtocol.Change { Op: ContentOp.CreateSection })
                return Serve(request);
            claims++;
            if (claims == 3)
                cancel.Cancel();
            return new SessionProtocol.Answer(request.Id, shortage, "the host is full");
        };

        var waiting = client.RunAsActiveAsync("job", (_, _) => Task.FromResult(0), cancel.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(Patience));
    }

    [Theory(DisplayName = "Who loses its turn since its host says nothing is told for how long that was sure of the cluster, and how long ago it said so")]
    [InlineData(500, @"^its host has not renewed the lease of 0\.45 s that it gave \d+\.\d\d s ago$")]
    [InlineData(0, @"^its host had no lease \d+\.\d\d s ago$")]
    public async Task Loses_its_turn(int leaseMs, string expected)
    {
        using var cancel = new CancellationTokenSource();
        var (asked, why) = (0, new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously));
        var owned = new SessionProtocol.SectionOwned(new SectionOwner(new SessionId(Guid.NewGuid()), new HostId(_one.Contact, 1), 1, 1), true, leaseMs * AisTime.NanosecondsPerMillisecond);
        _one.Answers = _two.Answers = request => request.Command is not SessionProtocol.FindOwner ? Serve(request)
            : Interlocked.Increment(ref asked) == 1 ? new SessionProtocol.Answer(request.Id, AisStatus.Ok, Body: owned)
            : null;
        await using var client = CheckpointClient.Create(Options(_one.Contact), turnLost: (_, reason) => why.TrySetResult(reason));

        var running = client.RunAsActiveAsync("turn", (_, lost) => Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost), cancel.Token);

        Assert.Matches(expected, await why.Task.WaitAsync(Patience));
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.WaitAsync(Patience));
    }

    [Fact(DisplayName = "Expirations, retentions and timeouts that do not fit are never or without limit; negative ones stay negative")]
    public async Task Times()
    {
        await using var client = await CheckpointClient.ConnectAsync(Options(_one.Contact));
        await using var handle = await client.OpenAsync(Name);
        await NextAsync(client);
        foreach (var (time, expected) in new (DateTimeOffset?, long)[]
            {
                (null, AisTime.End), (new DateTimeOffset(2300, 1, 1, 0, 0, 0, TimeSpan.Zero), AisTime.End),
                (new DateTimeOffset(9000, 1, 1, 0, 0, 0, TimeSpan.Zero), AisTime.End), (DateTimeOffset.MaxValue, AisTime.End),
                (DateTimeOffset.MinValue, RelativeExpirations.LowestTime), (DateTimeOffset.UnixEpoch, 0),
            })
        {
            await handle.CreateSectionAsync(new SectionId("s"), default, time);
            Assert.Equal(expected, ((ContentOp.CreateSection)((SessionProtocol.Change)(await NextAsync(client)).Command).Op).ExpirationTime);
            await handle.SetExpirationAsync(new SectionId("s"), time);
            Assert.Equal(expected, ((ContentOp.SetExpiration)((SessionProtocol.Change)(await NextAsync(client)).Command).Op).ExpirationTime);
        }

        foreach (var (retention, expected) in new[] { (TimeSpan.MaxValue, AisTime.End), (Timeout.InfiniteTimeSpan, AisTime.End), (TimeSpan.MinValue, long.MinValue) })
        {
            await handle.SetRetentionAsync(retention);
            Assert.Equal(expected, ((SessionProtocol.SetRetention)(await NextAsync(client)).Command).Duration);
        }

        foreach (var timeout in new[] { TimeSpan.MaxValue, Timeout.InfiniteTimeSpan })
        {
            await handle.SynchronizeAsync(timeout);
            Assert.True((await NextAsync(client)).Budget > AisTime.NanosecondsPerSecond * 3600);
        }

        foreach (var timeout in new[] { TimeSpan.MinValue, TimeSpan.FromSeconds(-1) })
            Assert.Equal(
                AisStatus.InvalidParam, (await Assert.ThrowsAsync<CheckpointException>(() => handle.SynchronizeAsync(timeout).AsTask())).Status);
    }

    [Theory(DisplayName = "When its host hangs or its link breaks, the client goes to the other host; the call in flight ends in TIMEOUT, the next is served on the same handle")]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task Moves(bool hangs)
    {
        await using var client = await CheckpointClient.ConnectAsync(Options(_one.Contact, _two.Contact));
        var moved = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var handle = await client.OpenOrCreateAsync(Name, CheckpointAttributes.Of(Attributes));
        var (old, next) = client.HostName == "node1" ? (_one, _two) : (_two, _one);
        client.ConnectionChanged += (_, changed) =>
        {
            if (changed.Status == ConnectionStatus.Connected)
                moved.TrySetResult(changed.HostName);
        };

        old.Answers = request =>
        {
            if (hangs)
                old.IsMute = true;
            else
                _ = old.System.Terminate();
            return null;
        };
        var inFlight = handle.WriteAsync(new SectionId("s"), 0, new byte[1]).AsTask();
        await handle.WriteAsync(new SectionId("s"), 1, new byte[1]).AsTask().ContinueWith(_ => { }, TaskScheduler.Default).WaitAsync(Patience);

        var fault = await Assert.ThrowsAsync<CheckpointException>(() => inFlight.WaitAsync(Patience));
        Assert.Equal(AisStatus.Timeout, fault.Status);
        Assert.Equal(next.Name, await moved.Task.WaitAsync(Patience));
        Assert.Equal(Answered, (await handle.ReadAsync(new SectionId("s"))).ToArray());
        var attach = Assert.IsType<SessionProtocol.Attach>((await next.Requests.ReadAsync().AsTask().WaitAsync(Patience)).Command);
        Assert.Equal(Incarnation, attach.Incarnation);
        Assert.DoesNotContain(Drain(next), request => request.Command is SessionProtocol.Change { Op: ContentOp.Write { Elements: [{ Offset: 0 }] } });
    }

    [Fact(DisplayName = "Changes come in order with what they touched; consuming them gives credit; the end of the reader stops the tracking")]
    public async Task Changes()
    {
        await using var client = await CheckpointClient.ConnectAsync(Options(_one.Contact));
        await using var handle = await client.OpenOrCreateAsync(Name, CheckpointAttributes.Of(Attributes));
        var host = client.HostName == "node1" ? _one : _two;
        var session = host.Served;
        List<CheckpointChange> seen = [];
        await foreach (var change in Started(handle, () =>
        {
            session.Tell(new FakeHost.Push(new SessionProtocol.Changed(5, 11, [
                new SectionChange(SectionChangeKind.Created, new SectionId("a"), 0, 4), new SectionChange(SectionChangeKind.Deleted, new SectionId("b"), 0, 0)])));
            session.Tell(new FakeHost.Push(new SessionProtocol.Gap(5, 20)));
        }))
        {
            seen.Add(change);
            if (seen.Count == 3)
                break;
        }

        Assert.Equal(
            [
                new CheckpointChange(SectionChangeKind.Created, new SectionId("a"), 0, 4, 11),
                new CheckpointChange(SectionChangeKind.Deleted, new SectionId("b"), 0, 0, 11),
                new CheckpointChange(null, default, 0, 0, 20),
            ],
            seen);
        Assert.Contains(Drain(host), request => request.Command is SessionProtocol.Track { On: false });
    }

    [Fact(DisplayName = "An earlier session on the same host, which lives on, is not heard any more: neither its changes nor its pieces nor its farewell")]
    [Trait("Category", "Long")]
    public async Task Hears_the_present_session_only()
    {
        await using var host = await FakeHost.StartAsync("node3");
        host.Answers = request => request.Command is SessionProtocol.Attach attach
            ? Serve(new SessionProtocol.Request(request.Id, request.Budget, new SessionProtocol.Open(attach.Name, attach.Flags, null)))
            : Serve(request);
        await using var client = await CheckpointClient.ConnectAsync(Options(host.Contact));
        client.ConnectionChanged += (_, changed) => host.IsMute &= changed.Status != ConnectionStatus.Joining;
        await using var handle = await client.OpenOrCreateAsync(Name, CheckpointAttributes.Of(Attributes));
        await using var subscription = await handle.ChangesAsync();
        await using var changes = subscription.GetAsyncEnumerator();
        var gap = changes.MoveNextAsync().AsTask();
        var old = await TrackingAsync(host);
        host.IsMute = true; // Until the client has given the session up.
        var present = await TrackingAsync(host);
        Assert.NotEqual(old, present);

        old.Tell(new FakeHost.Push(Changed(41)));
        old.Tell(new FakeHost.Push(new Parcel(1, 1, 2, new byte[ParcelSplitter.PieceMinBytes])));
        old.Tell(new FakeHost.Push(new SessionProtocol.Farewell(AisStatus.Unavailable, "left out")));
        await old.Ask<ActorIdentity>(new Identify("sent"), Patience);
        present.Tell(new FakeHost.Push(Changed(42)));

        Assert.True(await gap.WaitAsync(Patience));
        Assert.Equal(CheckpointChange.Gap(10), changes.Current);
        Assert.True(await changes.MoveNextAsync().AsTask().WaitAsync(Patience));
        Assert.Equal(42, changes.Current.Position);
        Assert.Equal(Answered, (await handle.ReadAsync(new SectionId("s"))).ToArray());
        Assert.Equal(present, host.Served);
    }

    [Fact(DisplayName = "Disposing says farewell to the host and answers what is open")]
    public async Task Disposes()
    {
        var client = await CheckpointClient.ConnectAsync(Options(_one.Contact));
        _one.Answers = _two.Answers = _ => null;
        var host = client.HostName == "node1" ? _one : _two;
        var call = client.UnlinkAsync(Name).AsTask();
        await host.Requests.ReadAsync().AsTask().WaitAsync(Patience);

        await client.DisposeAsync();

        Assert.Equal(AisStatus.Timeout, (await Assert.ThrowsAsync<CheckpointException>(() => call)).Status);
        Assert.Equal(AisStatus.BadHandle, (await Assert.ThrowsAsync<CheckpointException>(() => client.UnlinkAsync(Name).AsTask())).Status);
        Assert.True(
            SpinWait.SpinUntil(() => host.Left.Any(farewell => farewell.Reason == "the client was disposed of"), Patience),
            "the host heard no farewell");
    }

    [Fact(DisplayName = "Nobody there: TRY_AGAIN after the connect timeout, naming the contact points")]
    public async Task Nobody()
    {
        var options = Options("127.0.0.1:1") with { ConnectTimeout = TimeSpan.FromMilliseconds(300) };

        var fault = await Assert.ThrowsAsync<CheckpointException>(() => CheckpointClient.ConnectAsync(options).AsTask());

        Assert.Equal(AisStatus.TryAgain, fault.Status);
        Assert.Contains("127.0.0.1:1", fault.Reason, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Wrong options are refused before anything starts, all faults in one message")]
    public async Task Options_are_checked()
    {
        var wrong = new CheckpointClientOptions { ContactPoints = ["nowhere"], CallTimeout = TimeSpan.Zero, ClientName = "" };

        var fault = await Assert.ThrowsAsync<ArgumentException>(() => CheckpointClient.ConnectAsync(wrong).AsTask());

        foreach (var part in new[] { "nowhere", "CallTimeout", "ClientName" })
            Assert.Contains(part, fault.Message, StringComparison.Ordinal);
    }

    private static byte[] Answered { get; } = [.. Enumerable.Range(0, 3_000_000).Select(i => (byte)i)];

    private static CheckpointClientOptions Options(params string[] contacts) =>
        new() { ContactPoints = contacts, CallTimeout = TimeSpan.FromSeconds(20) };

    private static SessionProtocol.Answer? Serve(SessionProtocol.Request request) => new(request.Id, AisStatus.Ok, null, -1, request.Command switch
    {
        SessionProtocol.Open open => new SessionProtocol.Opened(5, Incarnation, open.Attributes ?? Attributes),
        SessionProtocol.Attach => new SessionProtocol.Opened(6, Incarnation, Attributes),
        SessionProtocol.Read => new SessionProtocol.Data([Answered]),
        SessionProtocol.TrackFrom track => new SessionProtocol.Tracked(10, track.After is null ? [] : null),
        _ => null,
    });

    /// <summary>Enumerates the changes, and acts when the host has been told to track.</summary>
    private static async IAsyncEnumerable<CheckpointChange> Started(ICheckpoint handle, Action act)
    {
        await using var changes = await handle.ChangesAsync();
        act();
        await foreach (var change in changes)
            yield return change;
    }

    private static SessionProtocol.Changed Changed(long position) =>
        new(5, position, [new SectionChange(SectionChangeKind.Written, new SectionId("a"), 0, 1)]);

    /// <summary>The session that is told to track next.</summary>
    private static async Task<IActorRef> TrackingAsync(FakeHost host)
    {
        while ((await host.Requests.ReadAsync().AsTask().WaitAsync(Patience)).Command is not SessionProtocol.Track { On: true })
        {
        }

        return host.Served;
    }

    private static IEnumerable<SessionProtocol.Request> Drain(FakeHost host)
    {
        while (host.Requests.TryRead(out var request))
            yield return request;
    }

    private async Task<SessionProtocol.Request> NextAsync(CheckpointClient client) =>
        await (client.HostName == "node1" ? _one : _two).Requests.ReadAsync().AsTask().WaitAsync(Patience);
}
