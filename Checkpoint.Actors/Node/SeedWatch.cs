using System.Net;
using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>
/// Probes each seed outside this host's view for as long as the host runs, and applies <see cref="SeedRules"/>. It delays or aborts the
/// start, and later suspends the service while a seed serves another cluster.
/// </summary>
public sealed class SeedWatch
{
    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<string> _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _cleared = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _hasStartupRow = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly Dictionary<Address, SeedReport> _reports;
    private readonly HashSet<string> _warned = [];
    private readonly ActorSystem _system;
    private readonly ISeedJournal _journal;
    private readonly Func<View?, HostHello> _helloIn;
    private readonly TimeProvider _clock;
    private readonly SeedProbe _probe;
    private readonly Suspension _suspension;
    private readonly long _started;
    private volatile View? _view;
    private volatile string _waits = "";
    private SeedReport? _rival;
    private bool _isGuarding;
    private View? _firstRead;

    /// <param name="seeds">Without this host.</param>
    /// <param name="helloIn">This host's hello, given the newest view that it knows.</param>
    public SeedWatch(
        ActorSystem system, IEnumerable<Address> seeds, ISeedJournal journal, Func<View?, HostHello> helloIn, TimeProvider clock)
    {
        (_system, _journal, _helloIn, _clock, _started) = (system, journal, helloIn, clock, AisTime.Now(clock));
        _reports = seeds.Distinct().ToDictionary(seed => seed, seed => new SeedReport(HostIds.Of(seed), SeedStatus.Pending));
        _suspension = new Suspension(system, helloIn(null), clock);
        _probe = new SeedProbe(system, journal, helloIn, () => _view ?? _firstRead, () => OwnAnswer(sharesJournal: true), Warn);
    }

    /// <summary>What this host answers for <see cref="HostHello.ContentBytes"/>.</summary>
    public Func<long> ContentBytes { get; init; } = () => 0;

    /// <summary>Completes with the reason when this host must not join.</summary>
    public Task<string> Refused => _refused.Task;

    /// <summary>Completes when no seed blocks the start: the host may join a cluster, or form one.</summary>
    public Task Cleared => _cleared.Task;

    /// <summary>Why <see cref="Cleared"/> has not completed, for the operator; empty when nothing is known.</summary>
    public string Waits => _waits;

    /// <summary>Runs until it is stopped. Probes that need the journal wait for <see cref="AnswerAsync"/>.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        Address[] seeds;
        lock (_gate)
        {
            seeds = [.. _reports.Keys];
            Decide();
        }

        await Task.WhenAll(seeds.Select(seed => WatchAsync(seed, stop)));
    }

    /// <summary>
    /// Call this once the journal works and has this host's startup row. From then on the host answers other hosts' probes.
    /// </summary>
    public async Task AnswerAsync(IPEndPoint? http, DnsEndPoint? redis, CancellationToken stop)
    {
        var rows = await _journal.ViewsAsync(stop);
        _firstRead = rows.Count == 0 ? null : rows[^1];
        var answer = _helloIn(_firstRead) with { IsAnswer = true, HttpEndpoint = http, RedisEndpoint = redis };
        _system.ActorOf(Props.Create(() => new HelloActor(answer, this)), SeedHellos.Name);
        _hasStartupRow.SetResult();
    }

    /// <summary>
    /// Call this when the start is complete. From then on a conflicting seed suspends the service instead of stopping the host.
    /// </summary>
    public void Guard(IActorRef agent)
    {
        lock (_gate)
        {
            _isGuarding = true;
            _suspension.Begin(agent);
            Decide();
        }
    }

    internal void OnView(View view) => _view = view;

    internal void OnYielding(PeerMessage.Yielding yielding)
    {
        if (_view?.Contains(yielding.Sender) == true)
            _suspension.OnTold(yielding.Reason);
    }

    internal async Task<SeedAnswer> AnswerToAsync(HostId asker)
    {
        using var late = new CancellationTokenSource(SeedHellos.AnswerPatience, _clock);
        return OwnAnswer(await _journal.ReadStartupUidAsync(asker.Address, late.Token) == asker.Uid);
    }

    private SeedAnswer OwnAnswer(bool sharesJournal) => _view is { } view
        ? new SeedAnswer(sharesJournal, view.Number, view.Proposer.Uid, view.Hosts.Length, _started, _suspension.IsOn)
        : new SeedAnswer(sharesJournal, 0, 0, 0, _started, HasYielded: false);

    private async Task WatchAsync(Address seed, CancellationToken stop)
    {
        var (report, lastError) = ((SeedReport?)new SeedReport(HostIds.Of(seed), SeedStatus.Pending), "");
        while (report is not null && !stop.IsCancellationRequested)
        {
            try
            {
                if (report.Status != SeedStatus.Same || _view?.Hosts.Any(host => host.Address == report.Address) != true)
                    report = Take(seed, await ProbeOnceAsync(seed, report, stop));
                lastError = "";
            }
            catch (Exception) when (stop.IsCancellationRequested || CoordinatedShutdown.Get(_system).ShutdownReason is not null)
            {
                return; // The host is stopping, and with it the actors and sockets that a probe needs.
            }
            catch (Exception e) // Such as a moment without a free descriptor.
            {
                if (e.Message != lastError)
                    _system.Log.Warning("the seed {0} could not be probed; retrying: {1}", seed, lastError = e.Message);
            }

            await PauseAsync(report, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<SeedReport?> ProbeOnceAsync(Address seed, SeedReport before, CancellationToken stop)
    {
        var probed = await _probe.ProbeAsync(seed, stop);
        if (probed.Status == SeedStatus.Absent || (probed.Status == SeedStatus.Refuses && !_hasStartupRow.Task.IsCompleted))
            return probed;
        if (probed.Status == SeedStatus.Pending && before.Status == SeedStatus.Absent)
            Take(seed, probed);
        await _hasStartupRow.Task.WaitAsync(stop);
        return await _probe.AskAsync(seed, probed, before, stop);
    }

    /// <summary>The pause is short while a result awaits confirmation, or while the start waits for a seed.</summary>
    private Task PauseAsync(SeedReport? report, CancellationToken stop) => Task.Delay(
        !Cleared.IsCompleted || report is { Status: SeedStatus.Foreign, Times: < SeedRules.ProbesToConfirm } ? StartPause : Pause, _clock, stop);

    /// <param name="report">Null: the seed is this host.</param>
    private SeedReport? Take(Address seed, SeedReport? report)
    {
        lock (_gate)
        {
            if (report is null)
                _reports.Remove(seed);
            else if (_reports[seed] is var before)
                _reports[seed] = report = report with { Times = (before.Status, before.IsMember) == (report.Status, report.IsMember) ? before.Times + 1 : 1 };
            Decide();
            return report;
        }
    }

    private void Decide()
    {
        if (_isGuarding && _view is { } view)
            _suspension.OnRival(_rival = SeedRules.Rival(_reports.Values, view, _rival), view);
        else if (SeedRules.Refusal(_reports.Values) is { } refusal)
            _refused.TrySetResult(refusal);
        else if (SeedRules.Awaited(_reports.Values) is not { } awaited)
            Clear();
        else if (!Cleared.IsCompleted && awaited.Why.Length > 0 && awaited.Why != _waits)
            _system.Log.Info("waiting for the seed {0}: {1}", awaited.Address, _waits = awaited.Why);
    }

    /// <summary>A mistyped seed looks like one that has not started yet, so the log names it.</summary>
    private void Clear()
    {
        if (!_cleared.TrySetResult())
            return;
        foreach (var seed in _reports.Values.Where(seed => seed.Status == SeedStatus.Absent))
            _system.Log.Info("the seed {0} cannot be reached, so this host starts without it: {1}", seed.Address, seed.Why);
    }

    private void Warn(string warning)
    {
        lock (_gate)
        {
            if (!_isGuarding && _warned.Add(warning))
                _system.Log.Warning("{0}", warning);
        }
    }
}
