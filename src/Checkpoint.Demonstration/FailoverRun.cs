namespace Checkpoint.Demonstration;

/// <summary>
/// The demonstration: three hosts, a worker that leads and one that waits; the leader and the host that it uses, which orders the counts, are
/// killed at the planned pieces, and the waiting worker finishes. Then all hosts are stopped and started again, and left running for the counts to be read.
/// On a busy machine the leader may change and any process may end at any time, so each step waits for a state, and meanwhile restarts what has ended.
/// </summary>
public sealed class FailoverRun
{
    /// <summary>Without progress in between.</summary>
    private const int RestartsMax = 20;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Counting that stands still for so long may need a killed host: for a majority, or as the only one that a worker in C can use.</summary>
    private static readonly TimeSpan MissingHostPatience = TimeSpan.FromSeconds(5);

    private readonly DemonstrationOptions _options;
    private readonly TimeProvider _clock;
    private readonly TextWriter _output;
    private readonly HostGroup _hosts;
    private readonly HostAdministration _administration;
    private readonly HoldFile _hold;
    private readonly List<WorkerProcess> _workers = [];

    /// <summary>The workers that are meant to run.</summary>
    private readonly List<WorkerProcess> _pair = [];

    private readonly List<TimeSpan> _outages = [];
    private IReadOnlyList<long> _points = [];

    public FailoverRun(DemonstrationOptions options, TimeProvider clock, TextWriter output)
    {
        (_options, _clock, _output) = (options, clock, output);
        (_hosts, _administration, _hold) = (new HostGroup(options, Say), new HostAdministration(clock), new HoldFile(options.HoldFile));
    }

    public HostGroup Hosts => _hosts;

    private WorkerProcess Leader => _pair.MaxBy(worker => (worker.State.HeldAt, worker.State.LedAt))!;

    /// <exception cref="InvalidOperationException">Something did not happen that should have; the message says what.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        try
        {
            Plan();
            var began = _clock.GetTimestamp();
            await StartHostsAsync(cancel);
            Say($"{HostGroup.Size} hosts ready after {_clock.GetElapsedTime(began).TotalSeconds:0.0} s on ports {string.Join(", ", _hosts.Members.Select(member => member.Port))}");
            _pair.Add(StartWorker(_hosts.Running[0]));
            await UntilAsync("a leader", () => Leader.State.LedAt > 0, cancel);
            await StartStandbyAsync(cancel);
            Say($"{_pair[0].Name} counts through {_pair[0].State.Host}, {_pair[1].Name} stands by through {_pair[1].State.Host}");

            for (var kill = 0; kill < _points.Count; kill++)
            {
                if (kill > 0)
                    await RestoreAsync(cancel);
                await KillAsync(kill, cancel);
            }

            await FinishAsync(cancel);
        }
        finally
        {
            foreach (var worker in _workers)
                worker.Kill();
        }
    }

    private void Plan()
    {
        var pieces = CountPieces();
        _points = KillPlan.Points(pieces, _options.Kills, _options.Seed);
        _hold.Point = PointOf(0);
        Say($"{_options.File}: {new FileInfo(_options.File).Length} bytes, {pieces} pieces ({_options.PieceName}), seed {_options.Seed}");
        if (pieces < KillPlan.PiecesMin)
            Say($"fewer than {KillPlan.PiecesMin} pieces: it is done without a kill");
        else if (_points.Count < _options.Kills)
            Say($"only {_points.Count} of {_options.Kills} kills fit between 20 and 80 % of {pieces} pieces");
        if (_points.Count > 0)
            Say($"the leader and its host will be killed after piece {string.Join(", ", _points)}");
    }

    private long PointOf(int kill) => kill < _points.Count ? _points[kill] : long.MaxValue;

    private long CountPieces()
    {
        using var file = File.OpenRead(_options.File);
        using var counter = new WordCounter();
        var reader = new PieceReader(file, 0, _options.Piece);
        long pieces = 0;
        for (; reader.TryRead(counter, out _); pieces++)
            counter.Take();
        return pieces;
    }

    /// <returns>The names of those that were missing.</returns>
    private async Task<IReadOnlyList<string>> StartHostsAsync(CancellationToken cancel)
    {
        var started = _hosts.StartMissing();
        await UntilAsync("the hosts to be ready", () => _hosts.Running.All(host => host.IsReady), cancel);
        return started;
    }

    private WorkerProcess StartWorker(HostProcess local)
    {
        _workers.Add(WorkerProcess.Start($"worker{_workers.Count + 1}", _options, _hosts.Members, local.Launch, _clock));
        return _workers[^1];
    }

    private async Task StartStandbyAsync(CancellationToken cancel)
    {
        _pair.Add(StartWorker(_hosts.Running.First(host => host.Name != _pair[0].State.Host)));
        await UntilAsync("the standby", () => _pair[1].State.HasJoined, cancel);
    }

    /// <summary>The leader is killed, and the host that orders: the leader's own, unless on a busy machine the workers have changed places.</summary>
    private async Task KillAsync(int kill, CancellationToken cancel)
    {
        await UntilFullAsync(cancel);
        var orderer = await OrdererAsync(cancel);
        await UntilCountedAsync($"the leader at piece {_points[kill]}", () => _pair.Any(worker => worker.State.HeldAt == _points[kill]), cancel);
        var (leader, host) = (Leader, _hosts.Find(orderer)!);
        _pair.Remove(leader);
        _hosts.Release(host);
        _pair[0].ForgetProgress();
        var killed = _clock.GetTimestamp();
        leader.Kill();
        host.Send(Signal.Kill);
        _hold.Point = PointOf(kill + 1);
        Say($"kill -9 {leader.Pid} ({leader.Name}) and {host.Pid} ({host.Name}, the primary) after piece {_points[kill]}, offset {leader.State.EndOffset}");
        if (leader.State.Host != host.Name)
            Say($"{leader.Name} used {leader.State.Host}, which is not killed: losing two of {HostGroup.Size} hosts at once would stop the cluster");
        await host.ExitCodeAsync(cancel);

        // A piece can be counted although its acknowledgement is lost, so the successor may reach the next point or the end without one.
        await UntilCountedAsync(
            "the standby to go on", () => _pair[0].State is var state && (state.FirstAckedAt > 0 || state.HeldAt > _points[kill] || state.Total is not null), cancel);
        var (name, successor) = (_pair[0].Name, _pair[0].State);
        if (successor.LedAt > killed)
            Say($"{name} leads {_clock.GetElapsedTime(killed, successor.LedAt).TotalSeconds:0.00} s after the kill, from offset {successor.LedFrom}");
        _outages.Add(_clock.GetElapsedTime(killed, successor.FirstAckedAt > killed ? successor.FirstAckedAt : _clock.GetTimestamp()));
        Say($"{name} acknowledged its first piece {_outages[^1].TotalSeconds:0.00} s after the kill");
    }

    /// <summary>Before another kill: new hosts in the place of those that are gone, and a new worker that stands by.</summary>
    private async Task RestoreAsync(CancellationToken cancel)
    {
        await BringOrdererToLeaderAsync(cancel);
        var back = await StartHostsAsync(cancel);
        await StartStandbyAsync(cancel);
        Say($"{(back.Count > 0 ? $"{string.Join(" and ", back)} back, " : "")}{_pair[1].Name} stands by through {_pair[1].State.Host}");
    }

    /// <summary>
    /// After a failover the name of a checkpoint says which host orders it, not where its writers are. Of the two hosts that are left, the
    /// one that orders far from the leader is drained: it can hand over to the leader's host only.
    /// </summary>
    private async Task BringOrdererToLeaderAsync(CancellationToken cancel)
    {
        if (_hosts.Find(await OrdererAsync(cancel)) is not { } orderer || _hosts.Find(Leader.State.Host) is not { } own || own == orderer)
            return;
        Say($"{orderer.Name} is now the primary, and {Leader.Name} uses {own.Name}: draining {orderer.Name}, so that the next kill hits both leader and primary");
        _hosts.Release(orderer);
        await DuringAsync($"the drain of {orderer.Name}", late => _administration.DrainAsync(own.Launch.Socket, orderer.Name, late), cancel);
        orderer.Send(Signal.Kill); // It has left. One that was evicted before has not heard of the drain.
        await orderer.ExitCodeAsync(cancel);
    }

    private async Task FinishAsync(CancellationToken cancel)
    {
        await UntilCountedAsync("the end of the file", () => _pair.Any(worker => worker.State.Total is not null), cancel);
        var pieces = _pair.Max(worker => worker.State.Total)!.Value;
        _pair.ForEach(worker => worker.Kill());
        _pair.Clear();
        await Task.WhenAll(_workers.Select(worker => worker.Reading)).WaitAsync(cancel);
        Report(pieces);
        await RestartAllAsync(cancel);
        if (_options.KeepHosts)
        {
            await UntilFullAsync(cancel);
            Say($"{HostGroup.Size} hosts run, each with all the data");
        }

        File.WriteAllText(Path.Combine(_options.Directory, "page"), _hosts.LivePage + "\n");
        File.WriteAllText(Path.Combine(_options.Directory, "socket"), _hosts.Running[0].Launch.Socket + "\n");
    }

    /// <summary>The counts that are compared at the end have then been on disk only.</summary>
    private async Task RestartAllAsync(CancellationToken cancel)
    {
        var stopped = _hosts.Running;
        foreach (var host in stopped)
        {
            _hosts.Release(host);
            host.Send(Signal.Term);
        }

        await UntilAsync("the hosts to stop", () => stopped.All(host => host.HasExited), cancel);
        Say("");
        Say("all hosts are stopped: the counts are only on disk");
        var began = _clock.GetTimestamp();
        await StartHostsAsync(cancel);
        Say($"{HostGroup.Size} hosts have restored the counts {_clock.GetElapsedTime(began).TotalSeconds:0.0} s after their start");
    }

    private void Report(long pieces)
    {
        Say("");
        Say("worker      pieces  from offset    to offset");
        foreach (var worker in _workers)
            Say($"{worker.Name,-8} {worker.State.Pieces,9} {worker.State.StartOffset,12} {worker.State.EndOffset,12}");
        var unheard = pieces - _workers.Sum(worker => worker.State.Pieces);
        if (unheard > 0)
            Say($"{unheard} more: in flight at a kill, and applied without an acknowledgement");
        for (var i = 0; i < _outages.Count; i++)
            Say($"time without service{(_outages.Count > 1 ? $" {i + 1}" : "")}: {_outages[i].TotalSeconds:0.00} s (kill to the next acknowledged piece)");
    }

    private async Task<string> OrdererAsync(CancellationToken cancel)
    {
        var (socket, orderer) = (_hosts.Running[0].Launch.Socket, "");
        await DuringAsync("the name of the primary", async late => orderer = await _administration.OrdererAsync(socket, late), cancel);
        return orderer;
    }

    private Task UntilFullAsync(CancellationToken cancel) =>
        DuringAsync("every host to have the counts", late => _administration.UntilFullAsync(_hosts.Running[0].Launch.Socket, HostGroup.Size, late), cancel);

    private async Task DuringAsync(string what, Func<CancellationToken, Task> step, CancellationToken cancel)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var running = step(over.Token);
        try
        {
            await UntilAsync(what, () => running.IsCompleted, cancel);
            await running;
        }
        finally
        {
            await over.CancelAsync();
        }
    }

    private Task UntilCountedAsync(string what, Func<bool> isSo, CancellationToken cancel) => UntilAsync(what, isSo, cancel, startsMissingHosts: true);

    /// <summary>The one place that waits. Its limits count from the last acknowledged piece.</summary>
    private async Task UntilAsync(string what, Func<bool> isSo, CancellationToken cancel, bool startsMissingHosts = false)
    {
        var (since, pieces, restarts) = (0L, -1L, 0);
        while (!isSo())
        {
            if (_workers.Sum(worker => worker.State.Pieces) is var now && now != pieces)
                (since, pieces, restarts) = (_clock.GetTimestamp(), now, 0);
            var stalled = _clock.GetElapsedTime(since);
            if (stalled > _options.Patience || restarts > RestartsMax)
                throw new InvalidOperationException($"waited in vain for {what}: no progress in {stalled.TotalSeconds:0} s, with {restarts} restarts");
            if (startsMissingHosts && stalled > MissingHostPatience && _hosts.StartMissing() is [_, ..] started)
                Say($"nothing was counted for {stalled.TotalSeconds:0} s: {string.Join(" and ", started)} is restarted");
            restarts += _hosts.RestartEnded() + RestartFailedWorkers();
            await Task.Delay(LookInterval, _clock, cancel);
        }
    }

    /// <returns>How many.</returns>
    private int RestartFailedWorkers()
    {
        var before = _workers.Count;
        for (var i = 0; i < _pair.Count; i++)
        {
            if (_pair[i] is not { HasExited: true, ExitCode: not 0 } failed || _hosts.Find(failed.LocalHost) is not { IsReady: true } local)
                continue;
            _pair[i] = StartWorker(local);
            Say($"{failed.Name} ended with {failed.ExitCode}; {_pair[i].Name} takes its place");
        }

        return _workers.Count - before;
    }

    private void Say(string line)
    {
        _output.WriteLine(line);
        _output.Flush();
    }
}
