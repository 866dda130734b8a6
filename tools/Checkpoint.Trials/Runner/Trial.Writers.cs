using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials;

public abstract partial class Trial
{
    /// <summary>The writers that last as long as the trial.</summary>
    protected List<Writer> Load { get; } = [];

    /// <summary>A program of the C library at each host, and two .NET clients of all hosts.</summary>
    protected async Task StartLoadAsync()
    {
        foreach (var host in Hosts)
            Load.Add(await StartNativeWriterAsync($"c-{host.Name}", host));
        Load.Add(await StartRemoteWriterAsync("net-1", Hosts));
        Load.Add(await StartRemoteWriterAsync("net-2", Hosts));
    }

    protected async Task<NativeWriter> StartNativeWriterAsync(string name, TrialHost host)
    {
        var writer = Own(new NativeWriter(name, host, Report));
        await writer.StartAsync(Options.Program("writer"));
        return writer;
    }

    /// <summary>A .NET client with a checkpoint of its own, which it creates. It moves to another host when its own ends.</summary>
    protected async Task<NumberedWriter> StartRemoteWriterAsync(string name, IReadOnlyList<TrialHost> contacts)
    {
        var client = await ConnectAsync(TrialHost.ContactOf(contacts, name));
        var checkpoint = await client.OpenOrCreateAsync($"safCkpt={name}", new() { Retention = Patience }, cancel: Cancel);
        var ring = new NumberRing(name);
        await ring.CreateAsync(checkpoint, Cancel);
        return Start(new NumberedWriter(client, checkpoint, ring, Report) { OpensNames = true });
    }

    protected NumberedWriter Start(NumberedWriter writer)
    {
        Own(writer).Start();
        return writer;
    }

    /// <returns>The gap of each writer since its last one was taken.</returns>
    protected async Task<Gap[]> TakeGapsAsync(params IEnumerable<Writer> writers)
    {
        var gaps = await Task.WhenAll(writers.Select(writer => writer.TakeGapAsync()));
        Report.Count("writes", count: gaps.Sum(gap => gap.Writes));
        return gaps;
    }

    /// <param name="fault">Injects the fault, and ends when the measurement is to end.</param>
    /// <returns>The gap of each writer in that time.</returns>
    protected async Task<Gap[]> MeasureGapsAsync(IReadOnlyList<Writer> writers, Func<Task> fault)
    {
        await TakeGapsAsync(writers);
        await fault();
        return await TakeGapsAsync(writers);
    }

    protected static Task EndAsync(params IEnumerable<Writer> writers) => Task.WhenAll(writers.Select(writer => writer.EndAsync()));

    protected static string TextOf(IEnumerable<Writer> writers, Gap[] gaps) =>
        string.Join(", ", writers.Zip(gaps, (writer, gap) => $"{writer.Name} {gap.Longest.TotalSeconds:0.00} s"));

    /// <summary>Competes for the leadership of a role until <paramref name="over"/>.</summary>
    protected static async Task LeadAsync(
        CheckpointClient client, string role, Func<long, CancellationToken, Task> work, CancellationToken over)
    {
        try
        {
            await client.RunAsActiveAsync(role, work, over);
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // The trial needs no more leaders.
        }
    }
}
