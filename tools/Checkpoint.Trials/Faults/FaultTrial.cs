using Checkpoint.Trials.Histories;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Promises;

namespace Checkpoint.Trials.Faults;

/// <summary>
/// Hosts and clients of both kinds, which use the sections of one synchronous checkpoint. In each window of calls things go wrong, one after the other; when all
/// hosts serve again, the checker decides whether the answers of all clients fit together. So an hour needs no more memory than a minute.
/// </summary>
public sealed class FaultTrial(TrialOptions options) : Trial(options)
{
    private const int RemoteClients = 6;
    private const string Unserved = "longest time of a window without service, s";

    private readonly string _checkpoint = $"safCkpt=faults-{options.Number("seed")}";
    private readonly Stopwatch _since = Stopwatch.StartNew();
    private readonly List<ICallingClient> _clients = [];
    private HostKeeper _keeper = null!;
    private Leaders _leaders = null!;
    private Follower _follower = null!;
    private PromiseWatch _promises = null!;
    private Task _judging = Task.CompletedTask;

    protected override string Summary => $"also judged: {_promises}\n"
        + $"{Report.Total("faults")} faults in {_since.Elapsed.TotalMinutes:0.0} minutes ({Report.Kinds("faults")}), "
        + $"no service for {Report.Samples(Unserved).DefaultIfEmpty().Max():0.0} s at most, "
        + $"{Report.Total("calls")} calls ({Report.Kinds("calls")}): "
        + $"{WindowsOf(Answer.Violated)} windows with a violation, {WindowsOf(Answer.Undecided)} undecided, "
        + $"{Report.Faults.Count - WindowsOf(Answer.Violated) - WindowsOf(Answer.Undecided)} other things wrong";

    /// <summary>
    /// As on several machines: the hosts have mutual TLS, a server as journal, and networks of their own, which fail too.
    /// </summary>
    private bool HasNetwork => Options.Has("certificates");

    private string JournalDirectory => Options.Has("postgresql") ? Options.Text("postgresql") : Path.Combine(Site.Directory, "journal");

    protected override async Task RunScenarioAsync()
    {
        var etcd = await CreateClusterAsync();
        _keeper = Own(new HostKeeper(Hosts, Report.Fault));
        var links = new LinkFaults(Hosts, Random, Site.Directory);
        var plan = new FaultPlan(Kinds(links, etcd), Random);
        foreach (var host in Hosts)
            host.Start();
        _keeper.Begin();
        await _keeper.AllServeAsync(Cancel);
        await StartClientsAsync();

        var each = Options.Number("each");
        var since = Stopwatch.StartNew();
        for (var window = 1; each > 0 ? plan.Fewest < each : since.Elapsed.TotalMinutes < Options.Number("minutes"); window++)
            await WindowAsync(window, plan);
        await _judging;
        await _promises.EndAsync(Cancel);
        Report.Say($"{LogLines.Count(line => line.Contains("slows the cluster, and leaves", StringComparison.Ordinal))} hosts left as slow ones");
        Report.Say($"{_leaders.Turns} turns of active programs; two at once for {_leaders.LongestOverlap.TotalMilliseconds:0} ms at most; "
            + $"{_follower.Told} changes followed{(HasNetwork ? $"; {links.DamagedPackets} packets damaged" : "")}");
    }

    /// <returns>The running etcd, in three namespaces after those of the hosts; null if the journal is another one.</returns>
    private async Task<EtcdMembers?> CreateClusterAsync()
    {
        // Two at least, since somebody has to keep the content.
        var nodes = Options.Number("nodes") is (2 or 3 or 5) and var count
            ? count
            : throw new FormatException("--nodes has to be 2, 3 or 5");
        var site = Site.With("checkpoint.faults.enabled=on", "checkpoint.startup-timeout=3m"); // Hosts and builds may share the machine.

        // Nearly every fault evicts a host, so with the default probation there would be few faults.
        site = site.With("checkpoint.replication.probation=500ms") with { HasProbation = true };
        if (!HasNetwork)
        {
            CreateHosts(site with { Journal = TrialSite.SqliteIn(JournalDirectory) }, TrialPlace.OnLoopback(nodes));
            return null;
        }

        var etcd = Options.Has("etcd")
            ? Own(PartitionNetwork.Etcd(Options.Certificates, Site.Directory, Enumerable.Range(nodes + 1, 3)))
            : null;
        if (etcd is not null)
            site = site with { Journal = etcd.Settings };
        CreateHosts(Options.Certificates.On(site, PartitionNetwork.OwnAddress), PartitionNetwork.Places(nodes, Options.Certificates));
        if (etcd is not null)
        {
            await etcd.StartAsync(Cancel);
            await etcd.SaveAsync(Cancel);
        }

        return etcd;
    }

    private List<FaultKind> Kinds(LinkFaults links, EtcdMembers? etcd)
    {
        var journal = new JournalFaults(JournalDirectory, _keeper, Random);
        List<FaultKind> kinds = [.. new ProcessFaults(_keeper, Random).Kinds, new ClockFaults(Random).Kind];
        kinds.Add(new ProgramFaults(Hosts, Random, Report.Fault).Kind);
        var servers = etcd is null ? journal.OfServer : new EtcdFaults(etcd, Hosts, journal, Random).Kinds;
        kinds.AddRange(HasNetwork ? [.. links.Kinds, .. servers] : journal.OfFile);
        if (HasNetwork && !BadLinks.CanDelay)
            Report.Say("the kind \"delay\" is left out: apt-get install vde-switch vde-wirefilter");
        return Options.Choice("kinds", kinds.FindAll(kind => kind.Takes < Hosts.Count), kind => kind.Name);
    }

    private async Task StartClientsAsync()
    {
        List<RemoteClient> remotes = [];
        for (var i = 1; i <= RemoteClients; i++)
            remotes.Add(Own(await RemoteClient.StartAsync($"net-{i}", Hosts, _checkpoint, Cancel)));
        await remotes[0].CreateAsync(Cancel);
        _clients.AddRange(remotes);
        var caller = Options.Program("caller");
        foreach (var host in Hosts)
        {
            // The first only reads the shared-memory cache. Nothing holds it up while its host stands still, and it must see nothing stale.
            _clients.Add(
                Own(new NativeClient($"c-{host.Name}-1", host, caller, _checkpoint, RemoteClient.CallTimeout) { OnlyReads = true }));
            _clients.Add(Own(new NativeClient($"c-{host.Name}-2", host, caller, _checkpoint, RemoteClient.CallTimeout)));
            _clients.Add(Own(new NativeClient($"c-{host.Name}-3", host, caller, _checkpoint, NativeClient.PatientTimeout)));
        }

        _leaders = Own(new Leaders(Report.Fault));
        await _leaders.StartAsync(Hosts, Options.Number("seed"), Cancel);
        _follower = Own(new Follower(_checkpoint, Report.Fault));
        await _follower.StartAsync(Hosts, Cancel);
        _promises = Own(new PromiseWatch(Hosts, Report.Fault));
        await _promises.StartAsync([.. remotes.Select(remote => remote.Client)], Cancel);
    }

    private async Task WindowAsync(int window, FaultPlan plan)
    {
        var (recorder, back) = (new Recorder(), new Stopwatch());
        foreach (var create in CallPlan.CreateAll(window))
            await recorder.CallAsync(_clients[0], create);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var work = Task.WhenAll(_clients.Select((client, i) =>
            WorkAsync(client, new CallPlan(window, i, client.OnlyReads, new Random(Random.Next())), Random.Next(), recorder, over.Token)));
        var watched = _promises.WorkAsync(window, over.Token);
        Task led;
        try
        {
            await new FaultSequence(plan, Hosts, recorder, Report).RunAsync(Cancel);
            led = _leaders.NextAsync(Cancel);
            back.Start();
            await _keeper.AllServeAsync(Cancel);
            back.Stop();
        }
        finally
        {
            await over.CancelAsync();
        }

        await work; // Not when the run breaks off: somebody may wait for an answer that never comes.
        var rest = RestAsync(watched);
        await Task.WhenAll([.. _clients.Select(client => ReadAsync(client, window, recorder)), led, _follower.CompareAsync(window)]);
        var compared = await rest;
        await _judging;
        _judging = Task.Run(() => Judge(window, back.Elapsed, compared, recorder), Cancel);
        foreach (var delete in CallPlan.DeleteAll(window))
            await _clients[0].CallAsync(delete); // Only makes room.
    }

    /// <returns>How long it took to compare the hosts and count the openers.</returns>
    private async Task<TimeSpan> RestAsync(Task watched)
    {
        var took = Stopwatch.StartNew();
        await watched;
        await _promises.AtRestAsync(_checkpoint, Cancel);
        return took.Elapsed;
    }

    /// <summary>Every client is served again, and sees the same as all others.</summary>
    private async Task ReadAsync(ICallingClient client, int window, Recorder recorder)
    {
        foreach (var read in CallPlan.ReadAll(window))
            for (var since = Stopwatch.StartNew(); await recorder.CallAsync(client, read) is not (AisStatus.Ok or AisStatus.NotExist) and var status;)
                if (Judges.Refused(client.Name, status, since.Elapsed) is { } unserved)
                {
                    Report.Fault(unserved);
                    return;
                }
    }

    private static async Task WorkAsync(ICallingClient client, CallPlan plan, int seed, Recorder recorder, CancellationToken over)
    {
        var random = new Random(seed);
        while (!over.IsCancellationRequested)
        {
            await recorder.CallAsync(client, plan.Next(TimeProvider.System.GetUtcNow()));
            await Task.Delay(random.Seconds(0, 0.01), TimeProvider.System); // Hosts and clients share the machine.
        }
    }

    private void Judge(int window, TimeSpan back, TimeSpan compared, Recorder recorder)
    {
        var took = Stopwatch.StartNew();
        var operations = recorder.Operations();
        var verdict = HistoryChecker.Check(operations);
        var statuses = recorder.Statuses.CountBy(status => status).OrderBy(status => status.Key).ToList();
        statuses.ForEach(status => Report.Count("calls", $"{status.Key}", status.Value));
        Report.Count($"windows {verdict.Answer}");
        Report.Sample(Unserved, recorder.Service.Longest.TotalSeconds);
        Report.Say($"window {window}: whole {Seconds(back)} after the last fault, compared in {Seconds(compared)}, "
            + $"no service for {Seconds(recorder.Service.Longest)} at most; "
            + $"{operations.Count} calls ({string.Join(", ", statuses.Select(status => $"{status.Key} {status.Value}"))}) "
            + $"{verdict.Answer.ToString().ToUpperInvariant()} in {Seconds(took.Elapsed)}");
        if (verdict.Answer == Answer.Linearizable)
            return;
        var file = Path.Combine(Site.Directory, string.Create(CultureInfo.InvariantCulture, $"window-{window}.txt"));
        File.WriteAllLines(file, HistoryText.Lines(operations));
        foreach (var line in verdict.Violation.Count > 0 ? HistoryText.Lines(verdict.Violation) : [])
            Report.Say($"  {line}");
        Report.Say($"  all calls of the window: {file}");
        Report.Fault($"window {window} is {verdict.Answer}");
    }

    private long WindowsOf(Answer answer) => Report.Total($"windows {answer}");

    private static string Seconds(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.0} s");
}
