using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Checkpoint.Client;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;
using Checkpoint.Testing;

namespace Checkpoint.Tests.Api;

/// <summary>The client's spans and gauges. Other tests of this process have theirs too, so each looks only at its own.</summary>
public sealed class TelemetryTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ActivityTraceId _trace = ActivityTraceId.CreateRandom();
    private readonly ConcurrentQueue<Activity> _spans = [];
    private readonly ActivityListener _listener;

    public TelemetryTests()
    {
        _listener = new()
        {
            ShouldListenTo = source => source.Name == "Checkpoint",
            Sample = (ref options) => options.TraceId == _trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = span =>
            {
                if (span.TraceId == _trace)
                    _spans.Enqueue(span);
            },
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public void Dispose() => _listener.Dispose();

    [Fact(DisplayName = "Each public call has one span, which is named after it and its checkpoint")]
    public async Task Names()
    {
        await using var service = new FakeCheckpointService();
        var client = await service.ConnectAsync();
        using var request = BeginTrace();

        var orders = await client.OpenOrCreateAsync("orders");
        await client.OpenAsOwnerAsync("orders", new() { MaxSections = 100_000 });
        await orders.SetAsync("a", new byte[1], TimeSpan.FromHours(1));
        await orders.UpdateAsync("a", data => data);
        await orders.TryReadAsync("none");
        await orders.TryCommitAsync(new CheckpointTransaction().IfAbsent("a"));
        await orders.SectionsAsync().CollectAsync();
        await orders.CloseAsync();

        string[] calls = ["OpenOrCreate", "OpenAsOwner", "Set", "Update", "TryRead", "TryCommit", "Sections", "Close"];
        Assert.Equal(calls.Select(call => $"{call}Async orders"), _spans.Select(span => span.DisplayName));
        Assert.All(_spans, span => Assert.Equal((ActivityKind.Client, ActivityStatusCode.Unset), (span.Kind, span.Status)));
        Assert.All(_spans, span => Assert.Equal(request.SpanId, span.ParentSpanId));
    }

    [Fact(DisplayName = "A span has the attributes of a database's call, and those of an error only if it has failed")]
    public async Task Attributes()
    {
        await using var host = await TestTimes.StartHostAsync();
        await using var client = await CheckpointClient.ConnectAsync(host.ClientOptions);
        await using var orders = await client.OpenOrCreateAsync("orders", new() { MaxSectionSize = 1 });
        using var request = BeginTrace();

        await orders.TryReadSectionAsync("none");
        await Assert.ThrowsAsync<CheckpointException>(() => orders.DeleteSectionAsync("none").AsTask());
        await Assert.ThrowsAsync<CheckpointException>(() => orders.UpdateAsync("a", _ => new byte[2]).AsTask());

        string[] expected =
        [
            $"checkpoint orders TryReadSectionAsync NotExist  {host.Address} Unset",
            $"checkpoint orders DeleteSectionAsync NotExist NotExist {host.Address} Error",
            $"checkpoint orders UpdateAsync InvalidParam InvalidParam {host.Address} Error",
        ];
        Assert.Equal(expected, _spans.Select(TextOf));

        static string TextOf(Activity span)
        {
            string[] keys = ["db.system.name", "db.collection.name", "db.operation.name", "db.response.status_code", "error.type"];
            var server = $"{span.GetTagItem("server.address")}:{span.GetTagItem("server.port")}";
            return $"{string.Join(' ', keys.Select(span.GetTagItem))} {server} {span.Status}";
        }
    }

    [Fact(DisplayName = "An election and the library's polling have no spans, but the leader's own calls do")]
    public async Task Polling()
    {
        await using var service = new FakeCheckpointService();
        var client = (CheckpointClient)await service.ConnectAsync();
        var orders = (SessionCheckpoint)await client.OpenOrCreateAsync("orders");
        using var request = BeginTrace();

        await client.RunAsActiveAsync("job", (_, lost) => orders.SetAsync("a", new byte[1], lost).AsTask());
        SessionProtocol.Command[] polls =
        [
            new SessionProtocol.GetNodeStatus(), new SessionProtocol.GetNodeMissing(), new SessionProtocol.ScanLocal(orders.Id, 0),
            new SessionProtocol.LookupLocal(orders.Id, [new("a", 0, 1)]), new SessionProtocol.CatchUp(orders.Id),
        ];
        foreach (var poll in polls)
            await client.Calls.TryCallAsync(poll, default);
        using (CallSpan.Suppress())
            await orders.UpdateAsync("a", data => data);
        await orders.GetStatusAsync();

        Assert.Equal(["SetAsync orders", "GetStatusAsync orders"], _spans.Select(span => span.DisplayName));
    }

    [Fact(DisplayName = "Gauges say whether the client is connected, and whether it leads")]
    public async Task Gauges()
    {
        await using var host = await TestTimes.StartHostAsync();
        await using var client = await CheckpointClient.ConnectAsync(host.ClientOptions);
        var (leads, hasLost) = (new TaskCompletionSource(), new TaskCompletionSource());
        using var cancel = new CancellationTokenSource();
        var leading = client.RunAsActiveAsync("gauged", WorkAsync, cancel.Token);
        await leads.Task.WaitAsync(Patience);
        Assert.Equal((1, 1), (Read("connected", host.SocketPath), Read("leader", "gauged")));

        var isAway = new TaskCompletionSource();
        client.ConnectionChanged += (_, _) => isAway.TrySetResult();
        await host.DisposeAsync();
        await Task.WhenAll(isAway.Task, hasLost.Task).WaitAsync(Patience);
        Assert.Equal((0, 0), (Read("connected", host.SocketPath), Read("leader", "gauged")));

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => leading.WaitAsync(Patience));
        await client.DisposeAsync();
        Assert.Equal((null, null), (Read("connected", host.SocketPath), Read("leader", "gauged")));

        async Task WorkAsync(long fencing, CancellationToken lost)
        {
            leads.SetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            hasLost.SetResult();
        }
    }

    [Fact(DisplayName = "A copy has a gauge for its lag until it is disposed of, and its questions have no spans")]
    public async Task Copy()
    {
        await using var service = new FakeCheckpointService();
        var client = (CheckpointClient)await service.ConnectAsync();
        await client.OpenOrCreateAsync("copied", new() { Flags = CreationFlags.WriteActiveReplica });
        using var request = BeginTrace();

        await using (var copy = new SectionCopy(client, "copied"))
        {
            await copy.CatchUpAsync(default).WaitAsync(Patience);
            Assert.NotNull(Read("follower.lag", "copied"));
            Assert.All(_spans, span => Assert.Equal("ChangesAsync copied", span.DisplayName));
        }

        Assert.Null(Read("follower.lag", "copied"));
    }

    [Fact(DisplayName = "Two followers of one checkpoint are one series, with the greater lag")]
    public void Lag()
    {
        using var near = ClientGauges.FollowerLag.Add("lagging", () => 1);
        using var far = ClientGauges.FollowerLag.Add("lagging", () => 3);

        Assert.Equal(3, Read("follower.lag", "lagging"));
    }

    private static double? Read(string gauge, string label)
    {
        List<double?> values = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter.Name == "Checkpoint" && instrument.Name == $"checkpoint.client.{gauge}")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
        {
            if (label.Equals(tags[0].Value))
                values.Add(value);
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return values.SingleOrDefault();
    }

    private Activity BeginTrace() => new Activity("request").SetParentId(_trace, ActivitySpanId.CreateRandom()).Start();
}
