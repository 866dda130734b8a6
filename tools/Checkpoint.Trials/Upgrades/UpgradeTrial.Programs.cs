namespace Checkpoint.Trials.Upgrades;

// What the programs of each release may and may not do, before and after the raise of the protocol.
public sealed partial class UpgradeTrial
{
    private async Task ExpectMixedClusterAsync(TrialHost upgraded, TrialHost old)
    {
        if (!_previous.HasTodaysProtocol)
            await ExpectNoRaiseAsync(upgraded);
        else if (_protocol < HostProtocol.Version)
            await ExpectAsync(upgraded, [Tool, "status"], 0, $"'checkpoint upgrade' can raise it to {HostProtocol.Version}");

        // An old host that has a newer protocol than the cluster is not asked, because it would raise the cluster to that one.
        if (_previous.IsThird)
            await ExpectAsync(old, [Tool, "upgrade"], 1, "nothing was done");
        else if (_protocol == _previous.NewestProtocol)
            await ExpectAsync(old, [Tool, "upgrade"], 0, $"already uses protocol {_protocol}");
        if (_protocol >= ProtocolFor.Transactions)
            return;

        await ExpectNoTransactionsAsync(upgraded);
        await ExpectNoTransactionsAsync(old);
    }

    private async Task ExpectNoRaiseAsync(TrialHost upgraded)
    {
        var outlook = $"protocol {_protocol}; it can rise to {HostProtocol.Version} after the upgrade of node2, node3";
        await ExpectAsync(upgraded, [Tool, "status"], 0, outlook);
        await ExpectAsync(upgraded, [Tool, "upgrade", "--force"], 1, $"still runs release {_previous.Name}");
    }

    private async Task RaiseAsync(TrialHost host)
    {
        var relay = Own(host.Relay(0));
        relay.Command = Site.HostCommand;
        relay.Start();
        const string Refusal = "relays need host protocol 5";
        if (_protocol < ProtocolFor.RemoteSessions)
            await Wait.ForAsync($"the log: {Refusal}", () => Task.FromResult(relay.LineWith(Refusal) is not null), Patience, Cancel);

        await UnderLoadAsync("raise", null, isPlanned: true, async () =>
        {
            var answer = _protocol == HostProtocol.Version
                ? $"already uses protocol {_protocol}"
                : $"raised the cluster's protocol from {_protocol} to {HostProtocol.Version}";
            await ExpectAsync(host, [Tool, "upgrade"], 0, answer);
            Report.Say(answer);
            _protocol = HostProtocol.Version;
        });

        await UseOldProgramsAsync(host);
        await relay.ReadyAsync(Cancel);
        await UseOldProgramsAsync(relay);
        relay.Kill();
    }

    private async Task TryOldBinariesAsync(TrialHost host)
    {
        await LeaveAsync(host);
        foreach (var release in OldReleases.Where(release => !release.HasTodaysProtocol))
        {
            host.Command = release.Host;
            host.Start();
            await Task.WhenAny(host.EndedAsync(Cancel), PauseAsync(Patience));
            var refusal = host.LineWith(release.Refusal);
            if (host.ExitCode is null or 0 || refusal is null)
                throw new TrialException($"the binary of {release.Name} was not refused; see {host.LogFile}");
            Report.Say($"{release.Name} is refused with exit code {host.ExitCode}: {refusal.Split(" | ")[0]}");
        }

        if (_previous.HasTodaysProtocol)
        {
            await RejoinAsync(host, Old(host));
            Report.Say($"{_previous.Name} still joins at protocol {_protocol}");
            await LeaveAsync(host);
        }

        await RejoinAsync(host, New(host));
    }

    /// <summary>Until the raise a cluster may go back, so the previous release must be able to restore today's backups.</summary>
    private async Task ExpectOldImportAsync(TrialHost host)
    {
        var file = Path.Combine(Site.Directory, "before.export");
        string[] names = _protocol >= ProtocolFor.Transactions ? ["backup", UpgradeKeys.Database] : ["backup"];
        await ExpectAsync(host, [Tool, "put", "backup", "note", "restored", "--retention", "forever"], 0, "");
        await ExpectAsync(host, [Tool, "export", file, .. names], 0, "");
        foreach (var name in names)
            await ExpectAsync(host, [Tool, "unlink", name], 0, "");

        await ExpectAsync(host, [_previous.Tool, "import", file], 0, "");

        await ExpectAsync(host, [Tool, "get", "backup", "note"], 0, "restored");
        if (_protocol >= ProtocolFor.Transactions)
            await _keys.CheckAsync();
        Report.Say($"{_previous.Name} has imported an export of protocol {_protocol}, with {_keys.Rounds} rounds of Redis keys");
    }

    /// <summary>An older release must not import a file with a stream, nor take it for a damaged one and replace it.</summary>
    private async Task ExpectExportIsKeptAsync(TrialHost host)
    {
        var file = Path.Combine(Site.Directory, "after.export");
        await ExpectAsync(host, [Tool, "export", file, UpgradeKeys.Database], 0, "");
        var written = await File.ReadAllBytesAsync(file, Cancel);

        foreach (var release in OldReleases.Where(release => release.NewestProtocol < ProtocolFor.StreamExports))
        {
            await ExpectAsync(host, [release.Tool, "import", file], 5, "has format ");
            await ExpectAsync(host, [release.Tool, "export", file, UpgradeKeys.Database, "--replace"], 5, "written by a later release");
            var kept = await File.ReadAllBytesAsync(file, Cancel);
            if (!kept.SequenceEqual(written))
                throw new TrialException($"{release.Name} has changed {file}");
            Report.Say($"{release.Name} neither imports nor replaces an export of protocol {_protocol} with a stream");
        }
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

    private async Task ExpectNoTransactionsAsync(TrialHost host)
    {
        await using var client = await CheckpointClient.ConnectAsync(host.LocalOptions, Cancel);
        await using var checkpoint = await client.OpenOrCreateAsync("transactions", cancel: Cancel);
        var commit = checkpoint.CommitAsync(new CheckpointTransaction().Delete("a"), Cancel).AsTask();
        await commit.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (commit.Exception?.InnerException is not CheckpointException { Status: AisStatus.NotSupported })
            throw new TrialException($"{host.Name} has not refused a transaction at protocol 4: {commit.Exception?.Message}");
    }

    private async Task AwaitStatusAsync(TrialHost host, string text)
    {
        var obstacle = await Wait.UntilAsync(async () =>
        {
            var run = await ProgramRun.OfAsync(host.Socket, [Tool, "status"], Cancel);
            return run.Text.Contains(text, StringComparison.Ordinal) ? null : $"the status at {host.Name} lacks '{text}': {run.Text}";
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
