namespace Checkpoint.Trials.Upgrades;

// The command lines, libraries and mirrors of each release, with the hosts of the other one.
public sealed partial class UpgradeTrial
{
    private TrialHost _mirror = null!;
    private int _marks;

    /// <summary>While a host runs the last release, the command must leave the way back open, whichever host is asked.</summary>
    private async Task ExpectNoRaiseAsync(TrialHost upgraded, TrialHost old)
    {
        var outlook = $"protocol {EarlierRelease.Protocol}; it can rise to {HostProtocol.Version} after the upgrade of node2, node3";
        await ExpectAsync(upgraded, [Tool, "status"], 0, outlook);
        await ExpectAsync(upgraded, [Tool, "upgrade", "--force"], 1, $"still runs release {EarlierRelease.Name}");
        await ExpectAsync(old, [Tool, "upgrade"], 0, $"already uses protocol {EarlierRelease.Protocol}");
    }

    private async Task RaiseAsync(TrialHost host)
    {
        var answer = $"raised the cluster's protocol from {EarlierRelease.Protocol} to {HostProtocol.Version}";
        await ExpectAsync(host, [Tool, "upgrade"], 0, answer);
        Report.Say(answer);
    }

    private async Task TryOldBinaryAsync(TrialHost host)
    {
        await LeaveAsync(host);
        host.Command = Old(host);
        host.Start();
        await host.EndedAsync(Cancel).WaitAsync(Patience, Cancel);
        if (host.ExitCode != 2 || host.LineWith($"the cluster uses host protocol {HostProtocol.Version}") is null)
            throw new TrialException($"the host of {EarlierRelease.Name} was not refused; see {host.LogFile}");
        Report.Say($"{EarlierRelease.Name} is refused with exit code 2");
        await RejoinAsync(host, New(host));
    }

    private async Task RestoreBackupAsync(TrialHost host, string exporter, string importer)
    {
        var file = Path.Combine(Site.Directory, $"backup-{_step}.export");
        string[] names = ["backup", UpgradeKeys.Database];
        await ExpectAsync(host, [Tool, "put", "backup", "note", $"step {_step}", "--retention", "forever"], 0, "");
        await ExpectAsync(host, [exporter, "export", file, .. names], 0, "");
        foreach (var name in names)
            await ExpectAsync(host, [Tool, "unlink", name], 0, "");

        await ExpectAsync(host, [importer, "import", file], 0, "");

        await ExpectAsync(host, [Tool, "get", "backup", "note"], 0, $"step {_step}");
        await _keys.CheckAsync();
        var release = importer == Tool ? "this build" : EarlierRelease.Name;
        Report.Say($"{release} has imported an export of the other release, with {_keys.Rounds} rounds of Redis keys");
    }

    private Task StartOldMirrorAsync()
    {
        _mirror = Own(Hosts[0].Mirror(TrialPlace.OnLoopback(1)[0]));
        _mirror.Command = _previous.Host;
        return StartAsync(_mirror);
    }

    /// <summary>The mirror goes on with the folder that the other release has written.</summary>
    private async Task ChangeMirrorAsync(IReadOnlyList<string> release)
    {
        await LeaveAsync(_mirror);
        _mirror.Command = release;
        await StartAsync(_mirror);
        await ExpectMirroredAsync();
        Report.Say("the mirror has changed its release, and follows");
    }

    private async Task ExpectMirroredAsync()
    {
        _marks++;
        var mark = $"mark {_marks}.";
        await ExpectAsync(Hosts[0], [Tool, "put", "mirrored", "mark", mark, "--retention", "forever"], 0, "");
        await AwaitOutputAsync(_mirror, [Tool, "export", "-", "mirrored"], mark);
    }

    /// <summary>The C programs of the load use the old library throughout.</summary>
    private async Task UseOldProgramsAsync(TrialHost host)
    {
        _oldRuns++;
        var tool = _previous.Tool;
        await ExpectAsync(host, [_previous.Hello], 0, $"Alice has talked for {10 * _oldRuns} s");
        await ExpectAsync(host, [tool, "status", "--expect", "3"], 0, "3 of 3 hosts");
        await ExpectAsync(host, [tool, "put", "calls", "note", $"run {_oldRuns}"], 0, "");
        await ExpectAsync(host, [tool, "get", "calls", "note", "--host", host.Address, .. Credentials], 0, $"run {_oldRuns}");
        await ExpectAsync(host, [tool, "verify", "calls"], 0, "no difference");
    }

    private Task AwaitStatusAsync(TrialHost host, string text) => AwaitOutputAsync(host, [Tool, "status"], text);

    private async Task AwaitOutputAsync(TrialHost host, string[] command, string text)
    {
        var obstacle = await Wait.UntilAsync(async () =>
        {
            var run = await ProgramRun.OfAsync(host.Socket, command, Cancel);
            return run.Text.Contains(text, StringComparison.Ordinal) ? null : $"{command[1]} at {host.Name} lacks '{text}': {run.Text}";
        }, Patience, Cancel);
        if (obstacle is not null)
            throw new TrialException(obstacle);
    }

    private async Task ExpectAsync(TrialHost host, string[] command, int exitCode, string text)
    {
        var run = await ProgramRun.OfAsync(host.Socket, command, Cancel);
        if (run.ExitCode != exitCode || !run.Text.Contains(text, StringComparison.Ordinal))
            throw new TrialException($"{string.Join(' ', command)} at {host.Name}: expected {exitCode} and '{text}', got {run}");
    }
}
