using System.Collections.Concurrent;

namespace Checkpoint.Trials;

/// <summary>A .NET application: <see cref="CheckpointClient"/>, served by one host.</summary>
public sealed class Caller : IAsyncDisposable
{
    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = TimeSpan.FromMinutes(10), MaxSections = 4, MaxSectionSize = 256, MaxSectionIdSize = 16,
    };

    private static readonly CheckpointAttributes OtherAttributes = Attributes with { MaxSections = 5 };

    /// <summary>Whichever host answers first serves a client; it is asked again until it is the wanted one.</summary>
    private const int TriesMax = 30;

    /// <summary>For each call. It is long, since the machine may be busy.</summary>
    private static readonly TimeSpan Budget = TimeSpan.FromSeconds(10);

    /// <summary>A client notices its host's death after 1.5 s of silence, and its join at another host may need the next view.</summary>
    private static readonly TimeSpan MovePatience = TimeSpan.FromSeconds(30);

    private readonly CheckpointClient _client;
    private readonly string _host;
    private readonly ClientTransport _transport;
    private readonly ConcurrentDictionary<string, ICheckpoint> _handles = new();
    private readonly TaskCompletionSource _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Caller(CheckpointClient client, string host, ClientTransport transport)
    {
        (_client, _host, _transport) = (client, host, transport);
        _client.ConnectionChanged += (_, changed) =>
        {
            if (changed.Status == ConnectionStatus.Connected && changed.HostName != _host)
                _moved.TrySetResult();
        };
    }

    /// <param name="transport">By Auto the client moves to another host when this one dies; by Socket it waits for its return.</param>
    /// <exception cref="TrialException">The host does not take clients.</exception>
    public static async Task<Caller> ConnectAsync(TrialHost host, ClientTransport transport, CancellationToken cancel)
    {
        var options =
            host.ClientOptions with { Transport = transport, SocketPath = host.Socket, ClientName = "trial", CallTimeout = Budget };
        for (var attempt = 0; attempt < TriesMax; attempt++)
        {
            var client = await CheckpointClient.ConnectAsync(options, cancel);
            if (client.HostName == host.Name)
                return new Caller(client, host.Name, transport);
            await client.DisposeAsync();
        }

        throw new TrialException($"{host.Name} has not served any of {TriesMax} .NET clients");
    }

    /// <summary>Its host is dead: ends when another one serves it, and holds its handles again.</summary>
    public Task MovedAsync(CancellationToken cancel) => _moved.Task.WaitAsync(MovePatience, cancel);

    /// <param name="sinceKill">Runs since the kill.</param>
    public async Task<CallRecord> CallAsync(CallKind kind, string name, Stopwatch sinceKill, CancellationToken cancel)
    {
        var offset = sinceKill.Elapsed;
        var (status, reason, incarnation) = await AnswerAsync(kind, new CheckpointName(name), cancel);
        return new CallRecord(name, $"{_host} ({_transport})", kind, offset, sinceKill.Elapsed - offset, status, reason, incarnation);
    }

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private async Task<(AisStatus Status, string? Reason, IncarnationId? Incarnation)> AnswerAsync(CallKind kind, CheckpointName name, CancellationToken cancel)
    {
        try
        {
            return (AisStatus.Ok, null, await DoAsync(kind, name, cancel));
        }
        catch (CheckpointException fault)
        {
            return (fault.Status, fault.Message, null);
        }
    }

    private async Task<IncarnationId?> DoAsync(CallKind kind, CheckpointName name, CancellationToken cancel)
    {
        switch (kind)
        {
            case CallKind.Create:
                return Keep(name, await _client.OpenOrCreateAsync(name, Attributes, cancel: cancel));
            case CallKind.CreateOther:
                return Keep(name, await _client.OpenOrCreateAsync(name, OtherAttributes, cancel: cancel));
            case CallKind.Open:
                return Keep(name, await _client.OpenAsync(name, OpenFlags.Read, cancel));
            case CallKind.Show:
                return (await _client.DescribeAsync(name, cancel)).Incarnation;
            case CallKind.Retain:
                await _handles[name.ToString()].SetRetentionAsync(TimeSpan.FromMinutes(20), cancel);
                return null;
            case CallKind.Close:
                await _handles[name.ToString()].CloseAsync(cancel);
                return null;
            default:
                await _client.UnlinkAsync(name, cancel);
                return null;
        }
    }

    private IncarnationId? Keep(CheckpointName name, ICheckpoint handle)
    {
        _handles[name.ToString()] = handle;
        return handle.Incarnation;
    }
}
