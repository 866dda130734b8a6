using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Checkpoint.Client;

namespace Checkpoint.Trials.Restarts;

/// <summary>A .NET client that writes all the time, and opens and closes names beside it. It asks nothing a second time.</summary>
public sealed class RemoteWriter : IWriter
{
    private const int CheckEvery = 256;

    private static readonly TimeSpan WritePause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan NamePause = TimeSpan.FromMilliseconds(50);

    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = TimeSpan.FromMinutes(1), MaxSections = 2, MaxSectionSize = NumberRing.Bytes, MaxSectionIdSize = 16,
    };

    private readonly CheckpointClient _client;
    private readonly GapMeter _meter = new();
    private readonly NumberRing _ring = new();
    private readonly ConcurrentQueue<string> _faults = new();
    private readonly CancellationTokenSource _over = new();
    private readonly SectionId _section = new("ring");
    private Task _work = Task.CompletedTask;

    private RemoteWriter(string name, CheckpointClient client) => (Name, _client) = (name, client);

    public string Name { get; }

    public string HostName => _client.HostName;

    /// <param name="contacts">One: it is served by that host, if that takes clients at all.</param>
    /// <exception cref="CheckpointException">There is no host, or it does not create a checkpoint.</exception>
    public static async Task<RemoteWriter> StartAsync(string name, IReadOnlyList<TrialHost> contacts, CancellationToken cancel)
    {
        var client = await CheckpointClient.ConnectAsync(
            contacts[0].ClientOptions with { ContactPoints = [.. contacts.Select(host => host.Address)], ClientName = name },
            cancel);
        var writer = new RemoteWriter(name, client);
        var handle = await client.OpenOrCreateAsync(new CheckpointName($"safCkpt={name}"), Attributes, cancel: cancel);
        await handle.CreateSectionAsync(writer._section, new byte[NumberRing.Bytes], cancel: cancel);
        writer._work = Task.WhenAll(writer.WriteAsync(handle), writer.OpenAndCloseAsync());
        return writer;
    }

    public Task<Gap> TakeGapAsync() => Task.FromResult(_meter.Take());

    public IReadOnlyList<string> TakeFaults() => _faults.TakeAll();

    public async Task EndAsync()
    {
        await _over.CancelAsync();
        await _work;
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        await _client.DisposeAsync();
        _over.Dispose();
    }

    private async Task WriteAsync(ICheckpoint handle)
    {
        for (var number = 1L; !_over.IsCancellationRequested; number++)
        {
            var bytes = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
            switch (await AnswerAsync("write", async () => await handle.WriteAsync(_section, NumberRing.OffsetOf(number), bytes)))
            {
                case AisStatus.Ok:
                    _ring.Acknowledged(number);
                    _meter.Acknowledged();
                    break;
                case AisStatus.Timeout:
                    _ring.Unknown(number);
                    break;
            }

            if (number % CheckEvery == 0)
                await CheckAsync(handle);
            await Task.Delay(WritePause, TimeProvider.System);
        }

        await CheckAsync(handle);
    }

    private Task CheckAsync(ICheckpoint handle) => AnswerAsync("read", async () =>
    {
        if (_ring.FaultIn((await handle.ReadAsync(_section)).Span) is { } lost)
            _faults.Enqueue($"lost: {lost}");
    });

    private async Task OpenAndCloseAsync()
    {
        for (var number = 1; !_over.IsCancellationRequested; number++)
        {
            var name = new CheckpointName(string.Create(CultureInfo.InvariantCulture, $"safCkpt={Name}-{number % 8}"));
            ICheckpoint? handle = null;
            if (await AnswerAsync("open", async () => handle = await _client.OpenOrCreateAsync(name, Attributes)) == AisStatus.Ok)
                await AnswerAsync("close", async () => await handle!.CloseAsync());
            await Task.Delay(NamePause, TimeProvider.System);
        }
    }

    private async Task<AisStatus> AnswerAsync(string call, Func<Task> ask)
    {
        var since = Stopwatch.GetTimestamp();
        try
        {
            await ask();
            if (call is "open" or "close" && Stopwatch.GetElapsedTime(since) is var time && time > Slow)
                _faults.Enqueue(string.Create(CultureInfo.InvariantCulture, $"slow {call} {time.TotalSeconds:0.000}"));
            return AisStatus.Ok;
        }
        catch (CheckpointException fault)
        {
            var took = Stopwatch.GetElapsedTime(since).TotalSeconds;
            _faults.Enqueue(string.Create(CultureInfo.InvariantCulture, $"error {call} {fault.Status} after {took:0.000}: {fault.Message}"));
            return fault.Status;
        }
    }
}
