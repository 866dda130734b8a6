using System.Threading.Channels;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Replicated;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Testing;

/// <summary>The timeouts and the leases of the fake.</summary>
public sealed class FakeFaultTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new();
    private readonly Channel<(long Fencing, CancellationToken Lost)> _terms = Channel.CreateUnbounded<(long, CancellationToken)>();
    private readonly FakeCheckpointService _service;
    private ICheckpointClient _client = null!;

    public FakeFaultTests() => _service = new(_clock);

    public async Task InitializeAsync() => _client = await _service.ConnectAsync();

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Theory(DisplayName = "A planned timeout hits the next write to its checkpoint and no other call; the write is applied as planned")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Times_out(bool isApplied)
    {
        _service.TimeOutNextWrite("orders", isApplied);
        _service.TimeOutNextWrite("orders", !isApplied);
        var orders = await _client.OpenOrCreateAsync("orders");
        var other = await _client.OpenOrCreateAsync("other");
        await other.SetAsync("a", new byte[1]);
        Assert.Null(await orders.TryReadAsync("a"));
        var transaction = new CheckpointTransaction();
        transaction.Set("b", new byte[1]);

        var first = await Assert.ThrowsAsync<CheckpointException>(async () => await orders.SetAsync("a", new byte[1]));
        var second = await Assert.ThrowsAsync<CheckpointException>(async () => await orders.CommitAsync(transaction));
        await orders.SetAsync("c", new byte[1]);

        Assert.Equal((AisStatus.Timeout, AisStatus.Timeout), (first.Status, second.Status));
        Assert.Equal(isApplied, await orders.TryReadAsync("a") is not null);
        Assert.Equal(!isApplied, await orders.TryReadAsync("b") is not null);
    }

    [Fact(DisplayName = "A leader keeps its lease however fast a test takes small steps")]
    public async Task Small_steps()
    {
        var end = new TaskCompletionSource();
        var leading = LeadAsync(end.Task);
        var term = await NextTermAsync();

        for (var step = 0; step < 5_000; step++)
            _clock.Advance(TimeSpan.FromMilliseconds(500));
        end.SetResult();

        Assert.Equal(term.Fencing, await leading.WaitAsync(TestCluster.Patience));
        Assert.False(term.Lost.IsCancellationRequested);
    }

    [Fact(DisplayName = "Small steps end no term of replicated state either, although its follower uses the clock on other threads")]
    public async Task Small_steps_beside_a_follower()
    {
        await using var active = new Instance(_client);
        var (state, ended) = await active.NextTermAsync();

        for (var step = 0; step < 10_000; step++)
            _clock.Advance(TimeSpan.FromMilliseconds(500));

        await state.SetAsync("a", new(1));
        Assert.False(ended.IsCompleted);
    }

    [Fact(DisplayName = "A jump of the clock ends the present term, and not the next one")]
    public async Task Jump()
    {
        var end = new TaskCompletionSource();
        var leading = LeadAsync(end.Task);
        var first = await NextTermAsync();

        _clock.Advance(TimeSpan.FromMilliseconds(501));
        var second = await NextTermAsync();
        end.SetResult();

        Assert.True(first.Lost.IsCancellationRequested);
        Assert.True(second.Fencing > first.Fencing);
        Assert.Equal(second.Fencing, await leading.WaitAsync(TestCluster.Patience));
    }

    private Task<(long Fencing, CancellationToken Lost)> NextTermAsync() =>
        _terms.Reader.ReadAsync().AsTask().WaitAsync(TestCluster.Patience);

    private Task<long> LeadAsync(Task end) => _client.RunAsActiveAsync("reports", async (fencing, lost) =>
    {
        _terms.Writer.TryWrite((fencing, lost));
        await end.WaitAsync(lost);
        return fencing;
    });
}
