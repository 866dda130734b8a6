using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Histories;

namespace Checkpoint.Trials.Upgrades;

/// <summary>
/// A rolling upgrade from the previous release; upgrade.sh lists the steps. Writers measure gaps, and check their own writes. Callers in
/// C and .NET share one checkpoint, and the history of their calls in each step must be linearizable.
/// </summary>
public sealed class UpgradeTrial(TrialOptions options) : Trial(options)
{
    private const string Shared = "safCkpt=history";
    private const string PlannedGap = "gap of a planned step, ms";

    /// <summary>What a host logs when it cannot read what another release has sent or stored.</summary>
    private static readonly string[] Misreadings = ["Dropped a message", "did not take a", "could not be encoded", "serializ", "damaged"];

    /// <summary>The build output of the previous release.</summary>
    private readonly string _previous = options.Text("previous");
    private readonly List<ICallingClient> _callers = [];
    private int _step;
    private int _oldRuns;

    private string[] Old => [$"{_previous}/Checkpoint.Host/release/checkpointd"];

    private IReadOnlyList<string> New => Site.HostCommand;

    private string[] Credentials => Options.Has("certificates")
        ? ["--certificate", Options.Certificates.Peer.Certificate]
        : ["--secret-file", Hosts[0].ClientOptions.SecretFile];

    protected override async Task RunScenarioAsync()
    {
        await StartOldClusterAsync();
        var (one, two, three) = (Hosts[0], Hosts[1], Hosts[2]);
        await RestartAsync("upgrade", one, New);
        await ExpectAsync(one, [Tool, "status"], 0, "protocol 4; it can rise to 5 after the upgrade of node2, node3");
        await ExpectAsync(one, [Tool, "upgrade", "--force"], 1, "still runs release 0.3");
        await ExpectAsync(two, [Tool, "upgrade"], 1, "nothing was done");
        await UseOldProgramsAsync(one);
        await ExpectNoTransactionsAsync(one);
        await ExpectNoTransactionsAsync(two);

        // Sharding's coordinator runs on the oldest member, so these three steps move it to the new release and back.
        await KillAsync("kill the old primary", two);
        await RestartAsync("restart", three, Old);
        await KillAsync("kill the new primary", one);

        await RestartAsync("downgrade", one, Old);
        foreach (var host in Hosts)
            await RestartAsync("upgrade", host, New);
        var relay = Own(two.Relay(0));
        relay.Start();
        const string Refusal = "relays need host protocol 5";
        await Wait.ForAsync($"the relay to log: {Refusal}", () => Task.FromResult(relay.LineWith(Refusal) is not null), Patience, Cancel);
        await UnderLoadAsync("raise", null, isPlanned: true, () => ExpectAsync(two, [Tool, "upgrade"], 0, "from 4 to 5"));
        await UseOldProgramsAsync(two);
        await relay.ReadyAsync(Cancel);
        await UseOldProgramsAsync(relay);
        relay.Kill();
        await UnderLoadAsync("old binary on", three, isPlanned: true, () => TryOldBinaryAsync(three));
        await EndAsync(Load);
        await ExpectAsync(one, [Tool, "verify"], 0, " 0 with replicas that differ");

        var gap = Report.Samples(PlannedGap).Max();
        Report.Check(
            gap <= Options.Number("gap"), $"the longest gap of a planned step is {gap:0} ms, and {Options.Number("gap")} are allowed");
        Report.Say(Report.Faults.Count == 0 ? "nothing lost" : $"{Report.Faults.Count} faults");
    }

    /// <summary>With certificates the journal is etcd, and all connections have TLS.</summary>
    private async Task StartOldClusterAsync()
    {
        var site = Site.With("checkpoint.store.level=background") with { HostCommand = Old };
        if (Options.Has("certificates"))
        {
            var files = Options.Certificates;
            var member = new EtcdMembers.Place("127.0.0.1", LoopbackPorts.Free(3), files.FileOf("node"), files.FileOf("node"));
            var etcd = Own(new EtcdMembers(Path.Combine(site.Directory, "etcd"), [member], files.FileOf("authority")));
            await etcd.StartAsync(Cancel);
            site = files.On(site.With(files.SettingOf("node")), "127.0.0.1") with { Journal = etcd.Settings };
        }

        await StartAsync(CreateHosts(site));
        await StartLoadAsync();
        var remote = Own(await RemoteClient.StartAsync("net", Hosts, Shared, Cancel));
        await remote.CreateAsync(Cancel);
        _callers.Add(remote);
        _callers.AddRange(Hosts.Select(host =>
            Own(new NativeClient($"c-{host.Name}", host, Options.Program("caller"), Shared, NativeClient.PatientTimeout))));
    }

    /// <summary>No write may be lost, and in a planned step no client of another host may see an error.</summary>
    /// <param name="target">The host that the step stops. It is first made the primary of a checkpoint that is being written.</param>
    private Task UnderLoadAsync(string name, TrialHost? target, bool isPlanned, Func<Task> act) =>
        StepAsync($"{name} {target?.Name}".TrimEnd(), () => JudgeStepAsync(target, isPlanned, act));

    private async Task JudgeStepAsync(TrialHost? target, bool isPlanned, Func<Task> act)
    {
        _step++;
        var guest = await StartRemoteWriterAsync($"guest-{_step}", [target ?? Hosts[0]]);
        var elsewhere = Load.FindAll(writer => writer.HostName != target?.Name);
        foreach (var writer in Load.Append(guest))
            writer.Allows = _ => !isPlanned || !elsewhere.Contains(writer);
        var recorder = new Recorder();
        var gaps = await MeasureGapsAsync(elsewhere, () => RecordAsync(recorder, act));
        await EndAsync(guest);
        Load.ForEach(writer => writer.Allows = _ => false);

        var history = recorder.Operations();
        if (HistoryChecker.Check(history) is { Answer: not Answer.Linearizable } verdict)
            throw new TrialException($"{verdict.Answer}\n{string.Join('\n', HistoryText.Lines(verdict.Violation))}");
        var gap = gaps.MaxBy(one => one.Longest)!;
        if (isPlanned)
            Report.Sample(PlannedGap, gap.Longest.TotalMilliseconds);
        Report.Say($"{Report.Step}: {history.Count} calls linearizable; {gaps.Sum(one => one.Writes)} writes through other hosts, "
            + $"longest gap {gap.Longest.TotalSeconds:0.00} s until {gap.Until:HH:mm:ss.fff}");
    }

    private async Task RecordAsync(Recorder recorder, Func<Task> act)
    {
        foreach (var create in CallPlan.CreateAll(_step))
            await recorder.CallAsync(_callers[0], create);
        var acting = Task.Run(act, Cancel);
        var calling = Task.WhenAll(_callers.Select(async (caller, index) =>
        {
            var plan = new CallPlan(_step, index, onlyReads: false, new Random(Random.Next()));
            for (; !acting.IsCompleted; await PauseAsync(0.02))
                await recorder.CallAsync(caller, plan.Next(TimeProvider.System.GetUtcNow()));
        }));
        await acting;
        await calling;
        foreach (var caller in _callers)
            foreach (var read in CallPlan.ReadAll(_step))
            {
                var status = await recorder.CallAsync(caller, read);
                if (status is not (AisStatus.Ok or AisStatus.NotExist))
                    throw new TrialException($"{caller.Name} is not served afterwards: {status}");
            }
    }

    private Task RestartAsync(string name, TrialHost host, IReadOnlyList<string> release) =>
        UnderLoadAsync(name, host, isPlanned: true, async () =>
        {
            await LeaveAsync(host);
            await RejoinAsync(host, release);
        });

    private Task KillAsync(string name, TrialHost host) => UnderLoadAsync(name, host, isPlanned: false, () =>
    {
        host.Kill();
        return RejoinAsync(host, host.Command);
    });

    private async Task RejoinAsync(TrialHost host, IReadOnlyList<string> release)
    {
        host.Command = release;
        await StartAsync(host);
        var obstacle = await Wait.UntilAsync(async () =>
        {
            var run = await ProgramRun.OfAsync(
                host.Socket, [Tool, "status", "--expect", "3", "--host", host.Address, .. Credentials], Cancel);
            return run.ExitCode == 0 ? null : $"no signal to go on within {Patience}: {run.Text}";
        }, Patience, Cancel);
        obstacle ??= LogLines.FirstOrDefault(line => Misreadings.Any(words => line.Contains(words, StringComparison.OrdinalIgnoreCase)));
        if (obstacle is not null)
            throw new TrialException(obstacle);
    }

    private async Task TryOldBinaryAsync(TrialHost host)
    {
        await LeaveAsync(host);
        host.Command = Old;
        host.Start();
        await Task.WhenAny(host.EndedAsync(Cancel), PauseAsync(Patience));
        var refusal = host.LineWith("view of version 5");
        if (host.ExitCode is null or 0 || refusal is null)
            throw new TrialException($"the old binary was not refused; see {host.LogFile}");
        Report.Say($"refused with exit code {host.ExitCode}: {refusal.Split(" | ")[0]}");
        await RejoinAsync(host, New);
    }

    /// <summary>The C programs of the load use the old library throughout.</summary>
    private async Task UseOldProgramsAsync(TrialHost host)
    {
        _oldRuns++;
        var tool = $"{_previous}/Checkpoint.Cli/release/checkpoint";
        await ExpectAsync(host, [$"{_previous}/Hello/release/Hello"], 0, $"Alice has talked for {10 * _oldRuns} s");
        await ExpectAsync(host, [tool, "status", "--expect", "3"], 0, "3 of 3 hosts");
        await ExpectAsync(host, [tool, "put", "calls", "note", $"run {_oldRuns}"], 0, "");
        await ExpectAsync(host, [tool, "get", "calls", "note", "--host", host.Address, .. Credentials], 0, $"run {_oldRuns}");
        await ExpectAsync(host, [tool, "verify", "calls"], 0, "no difference");
    }

    private async Task ExpectNoTransactionsAsync(TrialHost host)
    {
        await using var client = await CheckpointClient.ConnectAsync(host.LocalOptions, Cancel);
        await using var checkpoint = await client.OpenOrCreateAsync("transactions", cancel: Cancel);
        var commit = checkpoint.CommitAsync(new CheckpointTransaction().Delete("a"), Cancel).AsTask();
        await commit.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (commit.Exception?.InnerException is not CheckpointException { Status: AisStatus.NotSupported })
            throw new TrialException($"{host.Name} has not refused a transaction at protocol 4: {commit.Exception?.Message}");
    }

    private async Task ExpectAsync(TrialHost host, string[] command, int exitCode, string text)
    {
        var run = await ProgramRun.OfAsync(host.Socket, command, Cancel);
        if (run.ExitCode != exitCode || !run.Text.Contains(text, StringComparison.Ordinal))
            throw new TrialException($"{string.Join(' ', command)} at {host.Name}: expected {exitCode} and '{text}', got {run}");
    }
}
