using System.Diagnostics;
using System.Globalization;
using Checkpoint.Client;
using Checkpoint.Trials.Histories;
using Checkpoint.Trials.Promises;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Faults;

/// <summary>
/// Hosts and clients of both kinds, which use the sections of one synchronous checkpoint. In each window of calls things go wrong, one after the other; when all
/// hosts serve again, the checker decides whether the answers of all clients fit together. So an hour needs no more memory than a minute.
/// </summary>
public sealed class FaultTrial
{
    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = TimeSpan.FromMinutes(10), MaxSections = 4096, MaxSectionSize = LargeSection.Bytes, MaxSectionIdSize = 32,
    };

    private readonly FaultOptions _options;
    private readonly TextWriter _output;
    private readonly Random _random;
    private readonly FaultReport _report = new();
    private readonly IReadOnlyList<TrialHost> _hosts;
    private readonly HostKeeper _keeper;
    private readonly string _checkpoint;
    private readonly Leaders _leaders;
    private readonly Follower _follower;
    private readonly PromiseWatch _promises;
    private readonly LinkFaults _links;
    private readonly FaultPlan _plan;
    private readonly List<ICallingClient> _clients = [];
    private Task _judging = Task.CompletedTask;

    public FaultTrial(FaultOptions options, TextWriter output)
    {
        (_options, _output, _random) = (options, output, new Random(options.Seed));
        _hosts = TrialHost.Of(options.Site, options.Places);
        _keeper = new HostKeeper(_hosts, Wrong);
        _checkpoint = string.Create(CultureInfo.InvariantCulture, $"safCkpt=faults-{options.Seed}");
        _leaders = new Leaders(Wrong);
        _follower = new Follower(_checkpoint, Wrong);
        _promises = new PromiseWatch(_hosts, Wrong);
        _links = new LinkFaults(_hosts, _random);
        _plan = new FaultPlan(Kinds(), _random);
    }

    /// <returns>Also when the run broke off, which is one thing wrong: a host or the service did not come back, or a client ended.</returns>
    public async Task<FaultReport> RunAsync(CancellationToken cancel)
    {
        Directory.CreateDirectory(_options.Site.Directory);
        try
        {
            await StartAsync(cancel);
            var since = Stopwatch.StartNew();
            for (var window = 1; _options.Each > 0 ? _plan.Fewest < _options.Each : since.Elapsed < _options.Duration; window++)
                await WindowAsync(window, cancel);
            await _judging;
            await _promises.EndAsync(cancel);
            _output.WriteLine($"{_leaders.Turns} turns of active programs; two at once for {_leaders.LongestOverlap.TotalMilliseconds:0} ms at most; {_follower.Told} changes followed"
                + (_options.HasNetwork ? $"; {_links.DamagedPackets} packets damaged" : ""));
        }
        catch (Exception fault) when (fault is TrialException or CheckpointException or OperationCanceledException)
        {
            Wrong($"broken off, without the last window: {(cancel.IsCancellationRequested ? "interrupted" : fault.Message)}");
        }
        finally
        {
            try
            {
                await _keeper.DisposeAsync();
                await _promises.DisposeAsync();
                await _leaders.DisposeAsync();
                await _follower.DisposeAsync();
                foreach (var client in _clients)
                    await client.DisposeAsync();
            }
            finally
            {
                foreach (var host in _hosts)
                    await host.DisposeAsync();
                _options.Etcd?.Dispose();
            }
        }

        _output.WriteLine($"also judged: {_promises}");
        return _report;
    }

    /// <exception cref="FormatException">One that was chosen is not among them.</exception>
    private List<FaultKind> Kinds()
    {
        var journal = new JournalFaults(_options.Journal, _keeper, _random);
        List<FaultKind> kinds = [.. new ProcessFaults(_keeper, _random).Kinds, new ClockFaults(_random).Kind, new ProgramFaults(_hosts, _random, Wrong).Kind];
        var servers = _options.Etcd is { } etcd ? new EtcdFaults(etcd, _hosts, journal, _random).Kinds : journal.OfServer;
        kinds.AddRange(_options.HasNetwork ? [.. _links.Kinds, .. servers] : journal.OfFile);
        kinds.RemoveAll(kind => kind.Takes >= _hosts.Count);
        return _options.Kinds.Count == 0
            ? kinds
            : [.. _options.Kinds.Select(name => kinds.Find(kind => kind.Name == name) ?? throw new FormatException($"--kinds {name}? There are: {string.Join(", ", kinds.Select(kind => kind.Name))}"))];
    }

    private async Task StartAsync(CancellationToken cancel)
    {
        if (_options.Etcd is { } etcd)
        {
            await etcd.StartAsync(cancel);
            await etcd.SaveAsync(cancel);
        }

        foreach (var host in _hosts)
            host.Start();
        _keeper.Begin();
        await _keeper.AllServeAsync(cancel);
        await ConnectAsync(cancel);
        await _leaders.StartAsync(_hosts, _options.Seed, cancel);
        await _follower.StartAsync(_hosts, cancel);
        await _promises.StartAsync([.. _clients.OfType<RemoteClient>().Select(remote => remote.Client)], cancel);
    }

    private async Task ConnectAsync(CancellationToken cancel)
    {
        for (var i = 1; i <= FaultOptions.RemoteClients; i++)
        {
            var client = await RemoteClient.StartAsync(string.Create(CultureInfo.InvariantCulture, $"net-{i}"), _hosts, _checkpoint, cancel);
            _clients.Add(client);
            if (i == 1)
                await client.CreateAsync(Attributes, cancel);
        }

        foreach (var host in _hosts)
            for (var i = 1; i <= FaultOptions.NativeClientsAHost; i++)
            {
                var timeout = i == FaultOptions.NativeClientsAHost ? FaultOptions.PatientCallTimeout : FaultOptions.CallTimeout;
                _clients.Add(NativeClient.Start(string.Create(CultureInfo.InvariantCulture, $"c-{host.Name}-{i}"), host, _options.Caller, _checkpoint, timeout, onlyReads: i == 1));
            }
    }

    private async Task WindowAsync(int window, CancellationToken cancel)
    {
        var (recorder, back) = (new Recorder(), new Stopwatch());
        foreach (var create in CallPlan.CreateAll(window))
            await recorder.CallAsync(_clients[0], create);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var work = Task.WhenAll(_clients.Select((client, i) => WorkAsync(client, new CallPlan(window, i, client.OnlyReads, new Random(_random.Next())), _random.Next(), recorder, over.Token)));
        var watched = _promises.WorkAsync(window, over.Token);
        Task led;
        try
        {
            await new FaultSequence(_plan, _hosts, recorder, _report, _output).RunAsync(cancel);
            led = _leaders.NextAsync(cancel);
            back.Start();
            await _keeper.AllServeAsync(cancel);
            back.Stop();
        }
        finally
        {
            await over.CancelAsync();
        }

        await work; // Not when the run breaks off: somebody may wait for an answer that never comes.
        var rest = RestAsync(watched, cancel);
        await Task.WhenAll([.. _clients.Select(client => ReadAsync(client, window, recorder)), led, _follower.CompareAsync(window)]);
        var compared = await rest;
        await _judging;
        _judging = Task.Run(() => Judge(window, back.Elapsed, compared, recorder), cancel);
        foreach (var delete in CallPlan.DeleteAll(window))
            await _clients[0].CallAsync(delete); // Only makes room.
    }

    /// <returns>How long it took to compare the hosts and count the openers.</returns>
    private async Task<TimeSpan> RestAsync(Task watched, CancellationToken cancel)
    {
        var took = Stopwatch.StartNew();
        await watched;
        await _promises.AtRestAsync(_checkpoint, cancel);
        return took.Elapsed;
    }

    /// <summary>Every client is served again, and sees the same as all others.</summary>
    private async Task ReadAsync(ICallingClient client, int window, Recorder recorder)
    {
        foreach (var read in CallPlan.ReadAll(window))
            for (var since = Stopwatch.StartNew(); await recorder.CallAsync(client, read) is not (AisStatus.Ok or AisStatus.NotExist) and var status;)
                if (Judges.Refused(client.Name, status, since.Elapsed) is { } unserved)
                {
                    Wrong(unserved);
                    return;
                }
    }

    private static async Task WorkAsync(ICallingClient client, CallPlan plan, int seed, Recorder recorder, CancellationToken over)
    {
        var random = new Random(seed);
        while (!over.IsCancellationRequested)
        {
            await recorder.CallAsync(client, plan.Next(TimeProvider.System.GetUtcNow()));
            await Task.Delay(FaultOptions.PauseMax * random.NextDouble(), TimeProvider.System);
        }
    }

    private void Judge(int window, TimeSpan back, TimeSpan compared, Recorder recorder)
    {
        var took = Stopwatch.StartNew();
        var operations = recorder.Operations();
        var verdict = HistoryChecker.Check(operations);
        _report.Add(recorder.Statuses, verdict.Answer, recorder.Service.Longest);
        var statuses = recorder.Statuses.CountBy(status => status).OrderBy(status => status.Key);
        _output.WriteLine($"window {window}: whole {Seconds(back)} after the last fault, compared in {Seconds(compared)}, no service for {Seconds(recorder.Service.Longest)} at most; "
            + $"{operations.Count} calls ({FaultReport.TextOf(statuses)}) {verdict.Answer.ToString().ToUpperInvariant()} in {Seconds(took.Elapsed)}");
        if (verdict.Answer == Answer.Linearizable)
            return;
        var file = Path.Combine(_options.Site.Directory, string.Create(CultureInfo.InvariantCulture, $"window-{window}.txt"));
        File.WriteAllLines(file, HistoryText.Lines(operations));
        foreach (var line in verdict.Violation.Count > 0 ? HistoryText.Lines(verdict.Violation) : [])
            _output.WriteLine($"  {line}");
        _output.WriteLine($"  all calls of the window: {file}");
    }

    private void Wrong(string what)
    {
        _report.AddWrong();
        _output.WriteLine($"  {what}");
    }

    private static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.0} s");
}
