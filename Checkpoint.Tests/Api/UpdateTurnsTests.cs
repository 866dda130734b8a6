using System.Threading.Channels;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Caching;

namespace Checkpoint.Tests.Api;

/// <summary>The callers of one client do not compete in <see cref="CheckpointUpdate.UpdateAsync"/>.</summary>
public sealed class UpdateTurnsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Channel<TaskCompletionSource<SectionContent?>> _reads =
        Channel.CreateUnbounded<TaskCompletionSource<SectionContent?>>();

    [Fact(DisplayName = "1,000 callers need one attempt each, through three handles of one client")]
    public async Task One_attempt()
    {
        await using var host = await TestTimes.StartHostAsync();
        await using var client = await CheckpointClient.ConnectAsync(host.ClientOptions);
        ICheckpoint[] handles = [await client.OpenOrCreateAsync("n"), await client.OpenAsync("n"), new OwnCheckpoint(client, "n", null)];
        var attempts = 0;

        await Task.WhenAll(Enumerable.Range(0, 1000).Select(caller => handles[caller % 3].UpdateAsync("count", Increment).AsTask()));

        Assert.Equal((1000, 1000), (BitConverter.ToInt32((await handles[0].ReadAsync("count")).Span), attempts));

        ReadOnlyMemory<byte> Increment(ReadOnlyMemory<byte> count)
        {
            Assert.InRange(Interlocked.Increment(ref attempts), 1, 1000);
            return BitConverter.GetBytes(count.IsEmpty ? 1 : BitConverter.ToInt32(count.Span) + 1);
        }
    }

    [Fact(DisplayName = "After a timeout all who wait try at once, so their timeouts do not add up")]
    public async Task Outage()
    {
        await using var service = new FakeCheckpointService();
        var handle = await OpenAsync(service);
        var updates = Enumerable.Range(0, 4).Select(_ => handle.UpdateAsync("a", data => data).AsTask()).ToList();

        (await NextReadAsync()).SetException(new CheckpointException(AisStatus.Timeout, "no answer"));

        foreach (var read in new[] { await NextReadAsync(), await NextReadAsync(), await NextReadAsync() })
            read.SetException(new CheckpointException(AisStatus.TryAgain, "no host"));
        foreach (var update in updates)
            await Assert.ThrowsAsync<CheckpointException>(() => update.WaitAsync(Patience));
    }

    [Fact(DisplayName = "A caller that is cancelled or throws passes its turn on, but not before it has come; other sections do not wait")]
    public async Task Leaves()
    {
        await using var service = new FakeCheckpointService();
        var handle = await OpenAsync(service);
        using var cancel = new CancellationTokenSource();
        var throwing = handle.UpdateAsync("a", _ => throw new FormatException()).AsTask();
        var cancelled = handle.UpdateAsync("a", data => data, cancel.Token).AsTask();
        var last = handle.UpdateAsync("a", data => data).AsTask();
        var first = await NextReadAsync();

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.WaitAsync(Patience));
        var other = handle.UpdateAsync("b", data => data).AsTask();
        (await NextReadAsync()).SetResult(null);
        await other.WaitAsync(Patience);
        Assert.Equal(0, _reads.Reader.Count);

        first.SetResult(null);
        await Assert.ThrowsAsync<FormatException>(() => throwing.WaitAsync(Patience));
        (await NextReadAsync()).SetResult(null);
        await last.WaitAsync(Patience);
    }

    private Task<TaskCompletionSource<SectionContent?>> NextReadAsync() => _reads.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    /// <summary>The test answers the reads of this handle.</summary>
    private async Task<ICheckpoint> OpenAsync(FakeCheckpointService service)
    {
        var client = await service.ConnectAsync();
        return Interposed.On(await client.OpenOrCreateAsync("n"), (name, _) =>
        {
            if (name != nameof(ICheckpoint.TryReadSectionAsync))
                return null;
            var read = new TaskCompletionSource<SectionContent?>(TaskCreationOptions.RunContinuationsAsynchronously);
            _reads.Writer.TryWrite(read);
            return new ValueTask<SectionContent?>(read.Task);
        });
    }
}
