namespace Checkpoint.Trials.Peers;

/// <summary>Our side: one <see cref="CheckpointClient"/> and a WR_ALL_REPLICAS checkpoint.</summary>
public sealed class CheckpointConnection : IPeerConnection
{
    private const int SectionIdBytes = 32;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly CheckpointClient _client;
    private readonly ICheckpoint _handle;
    private readonly IReadOnlyList<SectionId> _sections;

    private CheckpointConnection(CheckpointClient client, ICheckpoint handle, IReadOnlyList<SectionId> sections) =>
        (_client, _handle, _sections) = (client, handle, sections);

    public static async Task<CheckpointConnection> ConnectAsync(TrialHost host, string checkpoint, int sections, int bytes, CancellationToken cancel)
    {
        var client = await CheckpointClient.ConnectAsync(host.ClientOptions with { Hocon = "akka.loglevel = OFF" }, cancel);
        try
        {
            // One section more than are used: with one at most there would be the default section alone.
            var attributes = new CheckpointAttributes { Retention = TimeSpan.Zero, MaxSections = sections + 1, MaxSectionSize = bytes, MaxSectionIdSize = SectionIdBytes };
            var handle = await RetryAsync(() => client.OpenOrCreateAsync(new CheckpointName(checkpoint), attributes, cancel: cancel));
            var ids = Enumerable.Range(0, sections).Select(section => new SectionId(string.Create(CultureInfo.InvariantCulture, $"section-{section}"))).ToList();
            foreach (var id in ids)
                await RetryAsync(() => handle.CreateSectionAsync(id, ReadOnlyMemory<byte>.Empty, cancel: cancel));
            return new CheckpointConnection(client, handle, ids);
        }
        catch
        {
            await client.DisposeAsync();
            throw;
        }
    }

    public Task OverwriteAsync(int section, ReadOnlyMemory<byte> data) => RetryAsync(async () =>
    {
        await _handle.OverwriteAsync(_sections[section], data);
        return true;
    });

    public Task<ReadOnlyMemory<byte>> ReadAsync(int section) => RetryAsync(() => _handle.ReadAsync(_sections[section]));

    /// <summary>The checkpoint goes with its last opener.</summary>
    public ValueTask DisposeAsync() => _client.DisposeAsync();

    /// <summary>TRY_AGAIN is certainly not done.</summary>
    private static async Task<T> RetryAsync<T>(Func<ValueTask<T>> call)
    {
        for (var since = Stopwatch.GetTimestamp(); ; await Task.Delay(Pause, TimeProvider.System))
        {
            try
            {
                return await call();
            }
            catch (CheckpointException fault) when (fault.Status == AisStatus.TryAgain && Stopwatch.GetElapsedTime(since) < Patience)
            {
                // Once more.
            }
        }
    }
}
