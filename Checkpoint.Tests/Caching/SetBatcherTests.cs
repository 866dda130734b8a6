using System.Threading.Channels;
using Checkpoint.Caching;
using Checkpoint.Client.Connection;

namespace Checkpoint.Tests.Caching;

/// <summary>Each test begins with two updates in flight, and answers the checkpoint's calls itself.</summary>
public sealed class SetBatcherTests : IAsyncLifetime
{
    private readonly Channel<(string Call, TaskCompletionSource Answer)> _calls = Channel.CreateUnbounded<(string, TaskCompletionSource)>();
    private readonly SetBatcher _batcher = new();
    private ICheckpoint _checkpoint = null!;
    private TaskCompletionSource _first = null!;

    public async Task InitializeAsync()
    {
        _checkpoint = Interposed.On<ICheckpoint>(null!, (_, arguments) =>
        {
            var call = arguments[0] is CheckpointTransaction transaction
                ? $"commit {string.Join(' ', transaction.Changes.Select(change => change.Id))}"
                : $"set {arguments[0]}";
            var answer = new TaskCompletionSource();
            _calls.Writer.TryWrite((BlockingCalls.AreOn ? $"blocking {call}" : call, answer));
            return new ValueTask(answer.Task);
        });
        _ = SetAsync("first");
        _first = await ExpectAsync("set first");
        _ = SetAsync("second");
        await ExpectAsync("commit second");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact(DisplayName = "Waiting sets share a transaction, and none returns before its commit")]
    public async Task Shared()
    {
        Task[] sets = [SetAsync("a"), SetAsync("b")];
        _first.SetResult();

        var commit = await ExpectAsync("commit a b");

        Assert.DoesNotContain(sets, set => set.IsCompleted);
        commit.SetResult();
        await Task.WhenAll(sets);
    }

    [Fact(DisplayName = "A large or synchronous set does not wait, and does not overtake an earlier set of its key")]
    public async Task Order()
    {
        _ = SetAsync("a");
        _ = SetAsync("a", bytes: 100_000);
        _ = SetAsync("b");
        _ = BlockingCalls.Run(() => ValueTask.FromResult(SetAsync("b")));

        foreach (var call in new[] { "commit a", "set a", "commit b", "blocking set b" })
            await ExpectAsync(call);
    }

    [Fact(DisplayName = "A full batch does not wait")]
    public async Task Full()
    {
        foreach (var key in "abcde")
            _ = SetAsync($"{key}", bytes: 8192);

        await ExpectAsync("commit a b c d");
    }

    [Fact(DisplayName = "A set of a refused batch is sent alone, and gets its own result")]
    public async Task Refused()
    {
        var set = SetAsync("a");
        _first.SetResult();

        (await ExpectAsync("commit a")).SetException(new CheckpointException(AisStatus.NoSpace, "a test"));

        (await ExpectAsync("set a")).SetResult();
        await set;
        _ = SetAsync("b");
        await ExpectAsync("commit b");
    }

    [Fact(DisplayName = "A set that waits behind a write which times out is not sent, and ends in TRY_AGAIN")]
    public async Task Outage()
    {
        var set = SetAsync("a");

        _first.SetException(new CheckpointException(AisStatus.Timeout, "a test"));

        Assert.Equal(AisStatus.TryAgain, (await Assert.ThrowsAsync<CheckpointException>(() => set)).Status);
        _ = SetAsync("b");
        await ExpectAsync("commit b");
    }

    private Task SetAsync(string key, int bytes = 1) =>
        _batcher.SetAsync(_checkpoint, key, new byte[bytes], default, CancellationToken.None).AsTask();

    private async Task<TaskCompletionSource> ExpectAsync(string expected)
    {
        var (call, answer) = await _calls.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(expected, call);
        return answer;
    }
}
