using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Faults;

/// <summary>
/// The journal's server is stopped or paused. Writes must continue; commands that need the journal must wait, and then succeed.
/// </summary>
/// <param name="order">"stop" or "hang".</param>
public sealed class JournalOutageTrial(TrialOptions options, string order) : Trial(options)
{
    private static readonly string[][] Commands =
        [["put", "safCkpt=new", "key", "--text", "new"], ["unlink", "safCkpt=old"], ["retention", "safCkpt=c-node1", "2h"]];

    private readonly int _seconds = options.Number("seconds");

    protected override string Summary =>
        $"away for {_seconds} s: {Report.Faults.Count} faults; opens and closes that were not OK: {Report.Total("allowed errors")}";

    protected override async Task RunScenarioAsync()
    {
        var interval = Math.Min(_seconds, 10);
        await StartAsync(CreateHosts(Site));
        foreach (var host in Hosts)
            Load.Add(await StartNativeWriterAsync($"c-{host.Name}", host));
        Load.ForEach(writer => writer.Allows = call => call.Call is "open" or "close");
        await ProgramRun.TextOfAsync(Hosts[0].Socket, [Tool, "put", "safCkpt=old", "key", "--text", "old"], Cancel);
        await WatchAsync("before", interval / 2.0);

        await JournalFaults.OrderServerAsync(order, Options.Text("postgresql"));
        Report.Say($"the journal's server is away ({order})");
        var asks = Commands.Zip(Hosts, AskAsync).ToList();
        for (var since = Stopwatch.StartNew(); since.Elapsed.TotalSeconds < _seconds;)
            await WatchAsync($"from {since.Elapsed.TotalSeconds:0} s on", interval);
        foreach (var command in Commands.Where((_, index) => asks[index].IsCompleted))
            Report.Fault($"{command[0]} did not wait");
        await JournalFaults.OrderServerAsync(order == "stop" ? "start" : "continue", Options.Text("postgresql"));
        Report.Say("the server is back");

        await Task.WhenAll(asks);
        await WatchAsync("afterwards", interval / 2.0);
        var created = await ProgramRun.OfAsync(Hosts[2].Socket, [Tool, "get", "safCkpt=new", "key"], Cancel);
        Report.Check(created.Text.Trim() == "new", "what was created meanwhile must be there");
        var unlinked = await ProgramRun.OfAsync(Hosts[1].Socket, [Tool, "get", "safCkpt=old", "key"], Cancel);
        Report.Check(unlinked.ExitCode != 0, "what was unlinked meanwhile must be gone");
        await EndAsync(Load);
        foreach (var host in EndedHosts)
            Report.Fault($"{host.Name} has ended");
    }

    private async Task AskAsync(string[] command, TrialHost host)
    {
        var since = Stopwatch.StartNew();
        var run = await ProgramRun.OfAsync(host.Socket, [Tool, .. command, "--timeout", $"{_seconds + 60}s"], Cancel);
        Report.Check(
            run.ExitCode == 0, $"{command[0]}: exit code {run.ExitCode} after {since.Elapsed.TotalSeconds:0.0} s {run.Text.Trim()}");
    }

    /// <summary>Prints the gaps of that time, and then waits until each writer has had one more write acknowledged.</summary>
    private async Task WatchAsync(string phase, double seconds)
    {
        await PauseAsync(seconds);
        var gaps = await TakeGapsAsync(Load);
        Report.Say($"{phase}: {gaps.Sum(gap => gap.Writes)} writes; gaps: {TextOf(Load, gaps)}");
        await Task.WhenAll(Load.OfType<NativeWriter>().Select(writer => writer.ProgressAsync()));
    }
}
