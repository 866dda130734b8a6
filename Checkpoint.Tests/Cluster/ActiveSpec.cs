using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Checkpoint.Client;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cluster;

[Collection(SharedClusterCollection.Name)]
public sealed class ActiveSpec(SharedCluster cluster)
{
    [Fact(DisplayName = "Of many programs one at a time is active, each gets its turn, and the fencing numbers rise")]
    public async Task Turns()
    {
        var (active, numbers) = (0, new ConcurrentQueue<long>());
        ICheckpointClient[] programs = [cluster.A.Client, cluster.B.Client, cluster.C.Client, cluster.A.Client];

        await Task.WhenAll(programs.Select(program => program.RunAsActiveAsync("turns", async (fencing, _) =>
        {
            Assert.Equal(1, Interlocked.Increment(ref active));
            numbers.Enqueue(fencing);
            await Task.Yield();
            Interlocked.Decrement(ref active);
        })))
            .WaitAsync(TestCluster.Patience);

        Assert.True(numbers.Count >= programs.Length);
        Assert.Equal(numbers.Distinct().Order(), numbers);
    }

    [Fact(DisplayName = "Who is not the active one any more is told by its token, and waits for its turn again; nobody deletes what the numbers depend on")]
    public async Task Lost()
    {
        var began = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = cluster.A.Client.RunAsActiveAsync("lost", async (fencing, lost) =>
        {
            if (began.TrySetResult(fencing))
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost);
            return fencing;
        });
        var first = await began.Task.WaitAsync(TestCluster.Patience);

        Assert.Equal(AisStatus.Access, (await Assert.ThrowsAsync<CheckpointException>(async () => await cluster.B.Client.UnlinkAsync(ActiveNames.Checkpoint))).Status);
        await using var names = await cluster.B.OpenAsync(ActiveNames.Checkpoint);
        await names.DeleteSectionAsync(ActiveNames.SectionOf("lost"));

        Assert.True(await running.WaitAsync(TestCluster.Patience) > first);
    }

    [Fact(DisplayName = "Who waits for its turn can stop waiting, and stands in nobody's way")]
    public async Task Cancelled()
    {
        using var cancel = new CancellationTokenSource();
        var result = await cluster.A.Client.RunAsActiveAsync("cancelled", async (fencing, _) =>
        {
            using var asking = new Activity("cancelled").Start();
            var isTaken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            using var calls = new MeterListener();
            calls.InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Name == "checkpoint.client.call.duration")
                    self.EnableMeasurementEvents(instrument);
            };
            calls.SetMeasurementEventCallback<double>((_, _, tags, _) =>
            {
                if (Activity.Current?.TraceId == asking.TraceId && tags[1].Value is "Exist")
                    isTaken.TrySetResult();
            });
            calls.Start();
            var waiting = cluster.B.Client.RunAsActiveAsync("cancelled", (_, _) => Task.FromResult(false), cancel.Token);
            await isTaken.Task.WaitAsync(TestCluster.Patience);
            await cancel.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
            return fencing;
        }).WaitAsync(TestCluster.Patience);

        Assert.True(await cluster.C.Client.RunAsActiveAsync("cancelled", (fencing, _) => Task.FromResult(fencing)).WaitAsync(TestCluster.Patience) > result);
    }
}
