using System.Collections.Concurrent;
using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Restarts;

/// <summary>
/// Three hosts under load; each is ended with SIGTERM and started again, one after the other, again and again. Beside the usual load, one
/// more .NET client, made for the occasion, writes through the host that leaves.
/// </summary>
public sealed class RestartTrial(TrialOptions options) : Trial(options)
{
    private const int Evicted = 3;
    private const string Left = ": left in ";

    /// <summary>The times that the machine did not even let an idle process (<c>stops.c</c>) run.</summary>
    private readonly ConcurrentQueue<string> _stops = new();
    private List<TrialHost> _evicted = [];
    private int _restarts;

    protected override string Summary => $"{_restarts} restarts: {Report.Total("writes")} writes, {Report.Total("errors")} errors, "
        + $"{Report.Total("allowed errors")} calls that had no host in their time; {Report.Faults.Count} faults";

    protected override async Task RunScenarioAsync()
    {
        Own(new ChildProgram([Options.Program("stops")], NoteStop));
        await StartAsync(CreateHosts(Site));
        await StartLoadAsync();
        for (var loop = 0; Options.Has("busy") && loop < 2; loop++)
            Own(new ChildProgram(["/bin/sh", "-c", "while :; do :; done"]));
        for (var round = 1; round <= Options.Number("rounds"); round++)
            foreach (var host in Random.Shuffled(Hosts))
            {
                await StepAsync($"round {round}, {host.Name}", () => RestartAsync(host));
                foreach (var other in _evicted)
                    await ReplaceWriterAsync(other);
            }

        await EndAsync(Load);

        // Whoever forms a cluster says so; the first start has to be the only one.
        var formed = LogLines.Count(line => line.Contains("it forms the cluster", StringComparison.Ordinal));
        if (formed != 1)
            Report.Fault($"{formed} clusters were formed");
    }

    /// <summary>TRY_AGAIN when the C library's limit of 14 s is over: the host was away for longer, which the figures tell.</summary>
    private static bool HasWaitedInVain(FailedCall call) => call is { Status: AisStatus.TryAgain, Seconds: >= 14 and < 15 };

    private async Task RestartAsync(TrialHost host)
    {
        _restarts++;
        var guest = await StartRemoteWriterAsync($"guest-{_restarts}", [host]);
        await PauseAsync(Random.Seconds(0.5, 1));
        List<Writer> writers = [.. Load, guest];
        var roles = writers.ConvertAll(
            writer => writer.HostName != host.Name ? "elsewhere" : writer is NativeWriter ? "restarted" : "moved");
        foreach (var (writer, role) in writers.Zip(roles))
            writer.Allows = call => role == "restarted" && HasWaitedInVain(call);

        var gaps = await MeasureGapsAsync(writers, () => LeaveAndReturnAsync(host));
        await EndAsync(guest);
        foreach (var (role, gap) in roles.Zip(gaps))
            Report.Sample($"without a write ({role}), s", gap.Longest.TotalSeconds);
        Report.Say($"  gaps: {TextOf(writers, gaps)}");
    }

    private async Task LeaveAndReturnAsync(TrialHost host)
    {
        _stops.Clear();
        var left = await SecondsOfAsync(() => LeaveAsync(host));
        var phases = File.ReadLines(host.LogFile).LastOrDefault(line => line.Contains(Left, StringComparison.Ordinal))?.Split(Left)[1];
        var back = await SecondsOfAsync(() => ComeBackAsync(host));
        Report.Sample("leave, s", left);
        Report.Sample("start until ready, s", back);
        Report.Say($"{Report.Step}: gone after {left:0.00} s (by its log: {phases}), back after {back:0.0} s");
        _evicted = [.. EndedHosts];
        foreach (var other in _evicted)
        {
            JudgeEnd(other);
            await ComeBackAsync(other);
        }

        await PauseAsync(0.5);
        await ExpectOneViewAsync(TimeSpan.FromSeconds(10));
    }

    /// <summary>The handles of a C program whose host was evicted are dead for good (UNAVAILABLE), so it is started again.</summary>
    private async Task ReplaceWriterAsync(TrialHost host)
    {
        var dead = Load.OfType<NativeWriter>().Single(writer => writer.HostName == host.Name);
        dead.Dispose();
        Load[Load.IndexOf(dead)] = await StartNativeWriterAsync($"c-{host.Name}-{_restarts}", host);
    }

    /// <summary>As a supervisor does it: a host that ends is started again.</summary>
    private async Task ComeBackAsync(TrialHost host, int triesLeft = 2)
    {
        try
        {
            await StartAsync(host);
        }
        catch (TrialException failure) when (host.ExitCode is not null && triesLeft > 0)
        {
            JudgeEnd(host);
            Report.Say(failure.Message);
            await ComeBackAsync(host, triesLeft - 1);
        }
    }

    /// <summary>An eviction is tolerated if the machine has stood still for an idle process, too.</summary>
    private void JudgeEnd(TrialHost host)
    {
        var stops = string.Join(", ", _stops);
        _stops.Clear();
        Report.Check(
            host.ExitCode == Evicted && stops.Length > 0, $"{host.Name} has ended with {host.ExitCode}; an idle process saw [{stops}]");
    }

    private bool NoteStop(string line)
    {
        _stops.Enqueue(line);
        return true;
    }
}
