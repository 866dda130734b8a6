using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Histories;
using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Upgrades;

/// <summary>
/// A rolling upgrade from the last release, the way back, and the raise of the protocol; its help lists the steps. Writers measure gaps,
/// and check their own writes. Callers in C and .NET share one checkpoint, and the history of each step must be linearizable.
/// </summary>
public sealed partial class UpgradeTrial(TrialOptions options) : Trial(options)
{
    private const string Shared = "safCkpt=history";
    private const string PlannedGap = "gap of a planned step, ms";

    /// <summary>What a host logs when it cannot read what another release has sent or stored.</summary>
    private static readonly string[] Misreadings = ["Dropped a message", "did not take a", "could not be encoded", "serializ", "damaged"];

    private readonly EarlierRelease _previous = EarlierRelease.Of(options);
    private readonly UpgradeKeys _keys = new(options.Site.Directory);
    private readonly List<ICallingClient> _callers = [];
    private readonly List<NativeWriter> _relayed = [];
    private readonly List<TrialHost> _relays = [];
    private int _step;
    private int _oldRuns;

    private string[] Credentials => Options.Has("certificates")
        ? ["--certificate", Options.Certificates.Peer.Certificate]
        : ["--secret-file", Hosts[0].ClientOptions.SecretFile];

    protected override async Task RunScenarioAsync()
    {
        await StartOldClusterAsync();
        var (one, two, three) = (Hosts[0], Hosts[1], Hosts[2]);
        await RestartAsync("upgrade", one, New(one));
        await ExpectNoRaiseAsync(upgraded: one, old: two);
        await UseOldProgramsAsync(one);
        await DrainAsync("drain the new", one, through: two);

        // Sharding's coordinator runs on the oldest member, so these three steps move it to the new release and back.
        await KillAsync("kill the old primary", two);
        await DrainAsync("drain the old", three, through: one);
        await KillAsync("kill the new primary", one);

        await RestartAsync("upgrade", two, New(two), () => ForgetAsync(two, through: one, witness: three));
        await RestartAsync("upgrade", three, New(three));
        await AwaitStatusAsync(one, $"protocol {EarlierRelease.Protocol}; 'checkpoint upgrade' can raise it to {HostProtocol.Version}");
        await UseOldProgramsAsync(two);
        await RestoreBackupAsync(one, exporter: Tool, importer: _previous.Tool);
        await ChangeMirrorAsync(Site.HostCommand);

        foreach (var host in Hosts)
            await RestartAsync("downgrade", host, Old(host));
        await RestoreBackupAsync(one, exporter: _previous.Tool, importer: Tool);
        await ChangeMirrorAsync(_previous.Host);

        foreach (var host in Hosts)
            await RestartAsync("upgrade again", host, New(host));
        await ChangeMirrorAsync(Site.HostCommand);
        await UnderLoadAsync("raise", target: null, isPlanned: true, () => RaiseAsync(two));
        foreach (var target in _relays.Prepend(two))
            await UseOldProgramsAsync(target);
        await UnderLoadAsync("old binary on", three, isPlanned: true, () => TryOldBinaryAsync(three));
        await EndAsync([.. Load, .. _relayed]);
        await ExpectAsync(one, [Tool, "verify"], 0, " 0 with replicas that differ");

        var gap = Report.Samples(PlannedGap).Max();
        Report.Check(
            gap <= Options.Number("gap"), $"the longest gap of a planned step is {gap:0} ms, and {Options.Number("gap")} are allowed");
        Report.Say(Report.Faults.Count == 0 ? "nothing lost" : $"{Report.Faults.Count} faults");
    }

    private string[] New(TrialHost host) => [.. Site.HostCommand, .. _keys.ArgumentsOf(IndexOf(host))];

    private string[] Old(TrialHost host) => [.. _previous.Host, .. _keys.ArgumentsOf(IndexOf(host))];

    private int IndexOf(TrialHost host) => Hosts.ToList().IndexOf(host);

    /// <summary>With certificates the journal is etcd, and all connections have TLS.</summary>
    private async Task StartOldClusterAsync()
    {
        var site = Site.With("checkpoint.store.level=background");
        if (Options.Has("certificates"))
        {
            var files = Options.Certificates;
            var member = new EtcdMembers.Place("127.0.0.1", LoopbackPorts.Free(3), files.FileOf("node"), files.FileOf("node"));
            var etcd = Own(new EtcdMembers(Path.Combine(site.Directory, "etcd"), [member], files.FileOf("authority")));
            await etcd.StartAsync(Cancel);
            site = files.On(site.With(files.SettingOf("node")), "127.0.0.1") with { Journal = etcd.Settings };
        }

        _keys.CreateUser();
        foreach (var host in CreateHosts(site))
            host.Command = Old(host);
        await StartAsync(Hosts);
        await StartLoadAsync();
        await StartRelayedWriterAsync(_previous.Host);
        await StartRelayedWriterAsync(Site.HostCommand);
        await StartOldMirrorAsync();
        var remote = Own(await RemoteClient.StartAsync("net", Hosts, Shared, Cancel));
        await remote.CreateAsync(Cancel);
        _callers.Add(remote);
        _callers.AddRange(Hosts.Select(host =>
            Own(new NativeClient($"c-{host.Name}", host, Options.Program("caller"), Shared, NativeClient.PatientTimeout))));
    }

    /// <summary>Its checkpoints have a retention of 0, so they last only if the hosts keep its handles while it moves.</summary>
    private async Task StartRelayedWriterAsync(IReadOnlyList<string> release)
    {
        var relay = Own(Hosts[0].Relay(_relays.Count));
        _relays.Add(relay);
        relay.Command = release;
        await StartAsync(relay);
        var writer = Own(new NativeWriter(relay.Name, relay, Report));
        _relayed.Add(writer);
        writer.Allows = call => Wait.IsTransient(call.Status) && call.Call != "last-read";
        await writer.StartAsync(Options.Program("writer"), "relayed");
    }

    /// <summary>No write may be lost, and in a planned step no client of another host may see an error.</summary>
    /// <param name="target">The host that the step stops. It is first made the primary of a checkpoint that is being written.</param>
    private Task UnderLoadAsync(string name, TrialHost? target, bool isPlanned, Func<Task> act) =>
        StepAsync($"{name} {target?.Name}".TrimEnd(), () => JudgeStepAsync(target, isPlanned, act));

    private async Task JudgeStepAsync(TrialHost? target, bool isPlanned, Func<Task> act)
    {
        _step++;
        await _keys.WriteAsync(IndexOf(target ?? Hosts[0]));
        await _keys.ExtendCollectionsAsync(IndexOf(target ?? Hosts[0]));
        await _keys.ExtendStreamAsync(IndexOf(target ?? Hosts[0]));
        var guest = await StartRemoteWriterAsync($"guest-{_step}", [target ?? Hosts[0]]);
        var elsewhere = Load.FindAll(writer => writer.HostName != target?.Name);
        foreach (var writer in Load.Append(guest))
            writer.Allows = _ => !isPlanned || !elsewhere.Contains(writer);
        var recorder = new Recorder();
        var gaps = await MeasureGapsAsync(elsewhere, () => RecordAsync(recorder, act));
        await EndAsync(guest);
        Load.ForEach(writer => writer.Allows = _ => false);
        await CheckKeysAndFencesAsync();
        await ExpectMirroredAsync();

        var history = recorder.Operations();
        if (HistoryChecker.Check(history) is { Answer: not Answer.Linearizable } verdict)
            throw new TrialException($"{verdict.Answer}\n{string.Join('\n', HistoryText.Lines(verdict.Violation))}");
        var gap = gaps.MaxBy(one => one.Longest)!;
        if (isPlanned)
            Report.Sample(PlannedGap, gap.Longest.TotalMilliseconds);
        Report.Say($"{Report.Step}: {history.Count} calls linearizable; {gaps.Sum(one => one.Writes)} writes through other hosts, "
            + $"longest gap {gap.Longest.TotalSeconds:0.00} s until {gap.Until:HH:mm:ss.fff}");
    }

    /// <summary>The fences go around the ring of hosts, so in a mixed cluster each release asks the other one.</summary>
    private async Task CheckKeysAndFencesAsync()
    {
        await _keys.CheckAsync();
        for (var index = 0; index < Hosts.Count; index++)
            await FenceCheck.RunAsync(Hosts[index], Hosts[(index + 1) % Hosts.Count], Patience, Cancel);
        foreach (var writer in _relayed)
            await writer.ProgressAsync();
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

    private Task RestartAsync(string name, TrialHost host, IReadOnlyList<string> release, Func<Task>? whileAway = null) =>
        UnderLoadAsync(name, host, isPlanned: true, async () =>
        {
            await LeaveAsync(host);
            if (whileAway is not null)
                await whileAway();
            await RejoinAsync(host, release);
        });

    /// <summary>A drain ends the handles of the host's C programs for good, so its writer ends before, and a new one follows.</summary>
    /// <param name="through">A host of the other release. It must learn that the drained host is not missing.</param>
    private async Task DrainAsync(string name, TrialHost host, TrialHost through)
    {
        var local = Load.OfType<NativeWriter>().Single(writer => writer.HostName == host.Name);
        await EndAsync(local);
        Load.Remove(local);
        await UnderLoadAsync(name, host, isPlanned: true, async () =>
        {
            await ExpectAsync(through, [Tool, "drain", host.Name], 0, $"{host.Name} has left");
            await host.EndedAsync(Cancel).WaitAsync(Patience, Cancel);
            await AwaitStatusAsync(through, "2 of 2 hosts");
            await RejoinAsync(host, host.Command);
        });
        Load.Add(await StartNativeWriterAsync($"{local.Name}-again", host));
    }

    /// <summary>A host that has left is missing, until it is drained. The witness runs the other release, and must learn of that.</summary>
    private async Task ForgetAsync(TrialHost gone, TrialHost through, TrialHost witness)
    {
        await AwaitStatusAsync(through, $"missing {gone.Name}");
        await AwaitStatusAsync(witness, $"missing {gone.Name}");
        await ExpectAsync(through, [Tool, "drain", gone.Name], 0, $"{gone.Name} has left");
        await AwaitStatusAsync(witness, "2 of 2 hosts");
    }

    private Task KillAsync(string name, TrialHost host) => UnderLoadAsync(name, host, isPlanned: false, () =>
    {
        host.Kill();
        return RejoinAsync(host, host.Command);
    });

    private async Task RejoinAsync(TrialHost host, IReadOnlyList<string> release)
    {
        host.Command = release;
        await StartAsync(host);
        await AwaitSignalAsync(host);
    }

    /// <summary>Waits as an operator does between two hosts.</summary>
    private async Task AwaitSignalAsync(TrialHost host)
    {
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
}
