using System.Diagnostics;
using System.Globalization;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Client;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Takeovers;

/// <summary>
/// One host after the other is killed, or stopped (SIGSTOP). It orders the checkpoint, is the home of the checkpoint's name, and serves the active program.
/// Every second victim is the oldest host, which has Sharding's coordinator. The others order <see cref="ActiveNames"/>, unless the oldest does.
/// A standby at another host opens the checkpoint by its name and reads it, another one becomes the active program, and a third client writes all the time.
/// </summary>
/// <param name="kills">How many.</param>
/// <param name="places">Of 2 or 3 hosts.</param>
/// <param name="stops">A host is stopped, as if its machine hung, and killed only when the others have taken over.</param>
public sealed class TakeoverTrial(int kills, IReadOnlyList<TrialPlace> places, bool stops, TrialSite site, TextWriter output)
{
    private const string Role = "takeover";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Of load, before a kill and after the takeover.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(0.5);

    private static readonly SectionId State = new("state");

    private readonly TakeoverReport _report = new();

    /// <summary>The last number of the present writer that was acknowledged.</summary>
    private long _written;

    /// <exception cref="TrialException">A host did not start, or nobody took over.</exception>
    public async Task<TakeoverReport> RunAsync(CancellationToken cancel)
    {
        Directory.CreateDirectory(site.Directory);
        var hosts = TrialHost.Of(site, places);
        try
        {
            foreach (var host in hosts)
            {
                host.Start();
                await host.ReadyAsync(cancel);
            }

            var byAge = Enumerable.Range(0, hosts.Count).ToList();
            for (var kill = 0; kill < kills; kill++)
            {
                var orderer = await OrdererOfActiveNamesAsync(hosts, cancel);
                var at = kill % 2 == 0 ? byAge[0] : orderer == byAge[0] ? byAge[^1] : orderer;
                byAge = [.. byAge.Where(host => host != at), at];
                var name = NameAtHome(kill, hosts[at], hosts);
                await TakeOverAsync(kill, name, hosts[at], hosts[(at + 1) % hosts.Count], hosts[(at + hosts.Count - 1) % hosts.Count], cancel);
            }

            foreach (var line in hosts.SelectMany(host => File.ReadLines(host.LogFile)).Where(line => line.Contains("Z ERROR ", StringComparison.Ordinal)))
                _report.Fault(line);
            return _report;
        }
        catch (Exception fault) when (fault is CheckpointException or TimeoutException)
        {
            throw new TrialException($"the trial ends: {fault.Message}");
        }
        finally
        {
            foreach (var host in hosts)
                await host.DisposeAsync();
        }
    }

    /// <returns>Its index; the first host's before there is that checkpoint, since the active program will create it there.</returns>
    private static async Task<int> OrdererOfActiveNamesAsync(IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        await using var client = await ConnectAsync(hosts[0], cancel);
        var all = await client.Calls.CallAsync<SessionProtocol.CheckpointList>(new SessionProtocol.ListCheckpoints(), cancel);
        var orderer = all.Rows.FirstOrDefault(row => row.Name.Equals(ActiveNames.Checkpoint))?.Orderer ?? hosts[0].Name;
        return hosts.Index().Single(host => host.Item.Name == orderer).Index;
    }

    private static CheckpointName NameAtHome(int number, TrialHost home, IReadOnlyList<TrialHost> hosts) => Enumerable.Range(0, int.MaxValue)
        .Select(attempt => new CheckpointName(string.Create(CultureInfo.InvariantCulture, $"safCkpt=takeover-{number}-{attempt}")))
        .First(name => CheckpointHome.Of(name, hosts.Select(host => new HostId(host.Address, 0)))!.Address == home.Address);

    private async Task TakeOverAsync(int number, CheckpointName name, TrialHost victim, TrialHost next, TrialHost last, CancellationToken cancel)
    {
        await using var active = await ConnectAsync(victim, cancel);
        await using var standby = await ConnectAsync(next, cancel);
        await using var writer = await ConnectAsync(last, cancel);
        await using var made = await active.OpenOrCreateAsync(name, cancel: cancel);
        await made.SetAsync(State, BitConverter.GetBytes(_written = 0), cancel: cancel);

        var first = new Turn();
        var second = new Turn();
        using var over = new CancellationTokenSource();
        var leading = RunAsync(active, first, over.Token);
        await first.Began.WaitAsync(Patience, cancel);
        var following = RunAsync(standby, second, over.Token);
        var gaps = new GapMeter();
        var writing = WriteAsync(writer, name, gaps, over.Token);
        await Task.Delay(Pause, TimeProvider.System, cancel);
        gaps.Take();

        var (killed, killedAt) = (Stopwatch.GetTimestamp(), TimeProvider.System.GetUtcNow());
        if (stops)
            victim.Stop();
        else
            victim.Kill();
        var opened = await OpenAsync(standby, name, number, killed, cancel);
        var led = Stopwatch.GetElapsedTime(killed, await second.Began.WaitAsync(Patience, cancel));
        await Task.Delay(Pause, TimeProvider.System, cancel);
        var gap = gaps.Take();
        var told = Stopwatch.GetElapsedTime(killed, await first.Lost.WaitAsync(Patience, cancel));
        victim.Kill();
        if (second.Fencing <= first.Fencing)
            _report.Fault($"kill {number + 1}: fencing number {second.Fencing} after {first.Fencing}");

        await over.CancelAsync();
        await Task.WhenAll(leading, following, writing);
        await standby.UnlinkAsync(name, cancel);
        var takeover = (await standby.Calls.CallAsync<SessionProtocol.Takeovers>(new SessionProtocol.GetTakeovers(), cancel)).Rows[^1];
        _report.Add(opened, gap.Longest, led, told, AisTime.ToUtc(takeover.At + takeover.Found) - killedAt);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"kill {number + 1}, {victim.Name}: opened and read after {opened.TotalMilliseconds:0} ms, {gap.Longest.TotalMilliseconds:0} ms without a write, active after {led.TotalMilliseconds:0} ms"));
        victim.Start();
        await victim.ReadyAsync(cancel);
    }

    private static ValueTask<CheckpointClient> ConnectAsync(TrialHost host, CancellationToken cancel) => CheckpointClient.ConnectAsync(
        new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Socket, ClientName = $"trial-{host.Name}" }, cancel);

    /// <summary>Has its turn until it is lost, or the trial needs no more.</summary>
    private static async Task RunAsync(CheckpointClient client, Turn turn, CancellationToken over)
    {
        try
        {
            await client.RunAsActiveAsync(Role, turn.RunAsync, over);
        }
        catch (OperationCanceledException)
        {
            // The trial needs no more.
        }
    }

    /// <summary>As a standby does that takes over: it asks again where it is told to.</summary>
    private async Task<TimeSpan> OpenAsync(CheckpointClient standby, CheckpointName name, int number, long killed, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                await using var found = await standby.OpenAsync(name, cancel: cancel);
                var written = Volatile.Read(ref _written);
                var state = BitConverter.ToInt64((await found.ReadAsync(State, cancel: cancel)).Span);
                var took = Stopwatch.GetElapsedTime(killed);
                if (state < written)
                    _report.Fault($"kill {number + 1}: the standby read {state} after {written} was acknowledged");
                return took;
            }
            catch (CheckpointException busy) when (busy.Status == AisStatus.TryAgain)
            {
                _report.AskedAgain();
            }
        }
    }

    private async Task WriteAsync(CheckpointClient client, CheckpointName name, GapMeter gaps, CancellationToken over)
    {
        await using var handle = await client.OpenAsync(name, cancel: CancellationToken.None);
        for (var number = 1L; !over.IsCancellationRequested; number++)
        {
            try
            {
                await handle.OverwriteAsync(State, BitConverter.GetBytes(number), CancellationToken.None);
                Volatile.Write(ref _written, number);
                gaps.Acknowledged();
            }
            catch (CheckpointException busy) when (busy.Status is AisStatus.TryAgain or AisStatus.Timeout)
            {
                _report.AskedAgain();
            }

            await Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System, CancellationToken.None);
        }
    }

    /// <summary>One turn of a program as the active one, and when it began and ended, as <see cref="Stopwatch"/> tells.</summary>
    private sealed class Turn
    {
        private readonly TaskCompletionSource<long> _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource<long> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<long> Began => _began.Task;

        public Task<long> Lost => _lost.Task;

        public long Fencing { get; private set; }

        public async Task RunAsync(long fencing, CancellationToken lost)
        {
            if (_began.Task.IsCompleted)
                return; // Its host is back, and it may lead again.
            await using var registration = lost.UnsafeRegister(static turn => ((Turn)turn!)._lost.TrySetResult(Stopwatch.GetTimestamp()), this);
            Fencing = fencing;
            _began.SetResult(Stopwatch.GetTimestamp());
            await _lost.Task;
        }
    }
}
