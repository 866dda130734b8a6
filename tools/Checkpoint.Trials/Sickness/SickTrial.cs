using System.Security.Cryptography.X509Certificates;
using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Peers;

namespace Checkpoint.Trials.Sickness;

/// <summary>One machine or link turns bad without failing. Machine A has the primary and etcd's leader, and C the youngest host.</summary>
public sealed class SickTrial(TrialOptions options) : SupervisedTrial(options)
{
    private const int A = 1;
    private const int B = 2;
    private const int C = 3;

    protected override IReadOnlyList<Scenario> Cases =>
    [
        new("forgotten", () => ForgetLinkAsync(A, C)),
        new("forgotten-to-primary", () => ForgetLinkAsync(B, A)) { ClientAt = B - 1 },
        new("mtu", DropLargePacketsAsync),
        new("mtu-b", () => RecoverAsync(() => BadLinks.DropLargePacketsAsync(B), limit: 15, leaver: B, largeBytes: 100_000)),
        new("delay-100", () => RecoverAsync(() => DelayAsync(C, 100), limit: 35, leaver: C)),
        new("delay-400", () => RecoverAsync(() => DelayAsync(C, 400), limit: 35, leaver: C)),
        new("stops", () => RecoverAsync(() => StutterAsync(C), limit: 35, leaver: C)),
        new("primary-100", () => RecoverAsync(() => DelayAsync(A, 100), limit: 35, leaver: A)) { ClientAt = B - 1 },
        new("primary-400", () => RecoverAsync(() => DelayAsync(A, 400), limit: 35, leaver: A)) { ClientAt = B - 1 },
        new("primary-stops", () => RecoverAsync(() => StutterAsync(A), limit: 35, leaver: A)) { ClientAt = B - 1 },
        new("loss-5", LoseSomeAsync),
        new("disk-broken", () => RecoverAsync(() => HarmDiskAsync("broken"), limit: 15, leaver: C)) { HasFaultyDisk = true },
        new("disk-hangs", HangDiskAsync) { HasFaultyDisk = true },
        new("disk-full", () => RecoverAsync(FillDiskAsync, limit: 15, leaver: C, largeBytes: 8_000_000)) { HasSmallDisk = true },
        new("called-back", CallBackAsync),
        new("much-content", LeaveWithMuchContentAsync),
        new("cut-link", () => CountDeparturesAsync(CutAsync(Partition.Between([B], [C])), seconds: 90, most: 1)),
        new("loss-20", () => CountDeparturesAsync(BadLinks.LoseAsync(C, 20), seconds: 300, most: 2)),
        new("cut-at-rejoin", CutAtRejoinAsync),
        new("narrow", () => RecoverAsync(() => BadLinks.NarrowAsync(C, 10_000), limit: 4, leaver: null, largeBytes: 2_000_000)),
        new("two-hosts", StickTwoHostsAsync) { Hosts = 2 },
        new("two-of-five", HarmTwoOfFiveAsync) { Hosts = 5 },
    ];

    private async Task ForgetLinkAsync(int from, int to)
    {
        await SetLargeAsync(from - 1, 100_000);
        await PauseAsync(1.5);
        var idle = await BadLinks.ConnectionsAsync(from, $"dst {PartitionNetwork.AddressOf(to)}:{LinkPort}", onlyIdle: true);
        await RecoverAsync(() => BadLinks.ForgetAsync(from, [idle.Single()]), limit: 10, leaver: null, largeBytes: 100_000);
    }

    /// <param name="limit">Seconds until the latency must be usual again.</param>
    /// <param name="leaver">The machine whose host must leave, and no other.</param>
    /// <param name="largeBytes">Unless it is 0, one write of this size follows the fault.</param>
    private async Task RecoverAsync(Func<Task<BadLinks.Repair>> fault, int limit, int? leaver, int largeBytes = 0)
    {
        var meter = await ConnectToEtcdAsync();
        await InjectAsync(fault());
        await using var etcd = new WriteProbe(number => TryPutAsync(meter, number == 0 ? largeBytes : 0));
        var began = Probe.Now;
        var large = largeBytes > 0 ? SetLargeAsync(ClientAt, largeBytes) : Task.CompletedTask;
        await Wait.UntilAsync(() => Task.FromResult(Probe.UsualAfter(began) is null ? "slow" : null), Patience, Cancel);
        Check(Probe.UsualAfter(began) <= limit, $"{Probe.Describe(began)}; etcd: {etcd.Describe(0)}");
        Check(large.IsCompletedSuccessfully, "no write still waits");

        // A host that came back too early would have left again by now.
        await PauseAsync(leaver is null ? 0 : Options.Number("hold"));
        string[] expected = leaver is { } machine ? [Hosts[machine - 1].Address] : [];
        var isExpected = Departed.Count == expected.Length && Departed.Zip(expected).All(pair => pair.First.StartsWith(pair.Second, StringComparison.Ordinal));
        Check(isExpected && Views[^1].Length == Hosts.Count - expected.Length, $"gone: [{string.Join(", ", Departed)}]");
    }

    private async Task DropLargePacketsAsync()
    {
        await RecoverAsync(() => BadLinks.DropLargePacketsAsync(C), limit: 15, leaver: C, largeBytes: 100_000);
        await Wait.ForAsync("the probation", () => Task.FromResult(Hosts[C - 1].LineWith("is on probation") is not null), Patience, Cancel);
        Check(Hosts[C - 1].LineWith("proof of the secret") is null, "the host is on probation, and its log does not blame the secret");
    }

    /// <summary>The restart of another host ends the probation, and the slow host must then leave again.</summary>
    private async Task CallBackAsync()
    {
        await InjectAsync(DelayAsync(C, 400));
        await ExpectAlarmAsync(C, Alarm.Probation);
        await LeaveAsync(Hosts[B - 1]);
        var seconds = await SecondsOfAsync(() => Wait.ForAsync("the second leave", () => Task.FromResult(Departed.Count == 3), 2 * Patience, Cancel));
        var leaves = Departed.Count(run => run.StartsWith(Hosts[C - 1].Address, StringComparison.Ordinal));
        Check(leaves == 2, $"gone {seconds:0} s after the restart: [{string.Join(", ", Departed)}]");
    }

    private async Task LeaveWithMuchContentAsync()
    {
        using var client = await ConnectAsync(0);
        string[] push = ["RPUSH", "backlog", .. Enumerable.Repeat(new string('x', 1_000), 1_000)];
        for (var megabytes = 0; megabytes < 500; megabytes++)
            if (await client.CallAsync(push) is { Kind: not ':' } refusal)
                throw new TrialException($"RPUSH after {megabytes} MB: {refusal}");
        var file = Path.Combine(Site.Directory, "much.export");
        Report.Say(await ProgramRun.TextOfAsync(Hosts[B - 1].Socket, [Tool, "export", file], Cancel));
        File.Delete(file);
        await PauseAsync(10);
        ExpectNobodyLeft();

        await RecoverAsync(() => DelayAsync(C, 100), limit: 35, leaver: C);
        await RepairAsync();
        await AllReturnAsync();
        using var returned = await ConnectAsync(C - 1);
        Check(await returned.CallAsync("LLEN", "backlog") is { Text: "500000" }, "the host has returned with the whole list");
        Check(await client.CallAsync("DEL", "backlog") is { Text: "1" }, "the list is deleted");
        await PauseAsync(30);
        Check(Departed.Count == 1, $"gone in all: [{string.Join(", ", Departed)}]");
    }

    private async Task<BadLinks.Repair> FillDiskAsync()
    {
        var store = Hosts[C - 1].StoreDirectory;
        var file = Path.Combine(store, "..", "filler");
        await ProgramRun.TextOfAsync("", ["fallocate", "--length", $"{new DriveInfo(store).AvailableFreeSpace - 65_536}", file], Cancel);
        return () => Task.Run(() => File.Delete(file));
    }

    private async Task LoseSomeAsync()
    {
        var meter = await ConnectToEtcdAsync();
        await InjectAsync(BadLinks.LoseAsync(C, 5));
        await using var etcd = new WriteProbe(_ => TryPutAsync(meter, 0));
        var began = Probe.Now;
        await ExpectAlarmAsync(C, Alarm.LinkSlow, Alarm.HostSlow, Alarm.Probation);
        await PauseAsync(Options.Number("hold"));
        Report.Say($"{Report.Step}: {Departed.Count} hosts have left; {Probe.Describe(began)}; etcd: {etcd.Describe(0)}");
    }

    private async Task HangDiskAsync()
    {
        await InjectAsync(HarmDiskAsync("hangs"));
        await PauseAsync(13);
        await ExpectStatusFailsAsync(Hosts[0], Hosts[C - 1].Name);
    }

    private async Task CountDeparturesAsync(Task<BadLinks.Repair> fault, int seconds, int most)
    {
        await InjectAsync(fault);
        var began = Probe.Now;
        await PauseAsync(seconds);
        Check(Departed.Count <= most, $"gone in {seconds} s: [{string.Join(", ", Departed)}]; {Probe.Describe(began)}");
    }

    private async Task CutAtRejoinAsync()
    {
        // So much content on a narrow link keeps the host from finishing its start before the cut.
        await SetLargeAsync(host: 0, 8_000_000);
        var client = await ConnectAsync(Hosts[0].QuietOptions with { CallTimeout = Patience });
        await InjectAsync(BadLinks.NarrowAsync(C, 20_000));
        Hosts[C - 1].Kill();
        await Wait.ForAsync("the return", () => Task.FromResult(Departed.Count == 1 && Views[^1].Length == 3), Patience, Cancel);
        await PauseAsync(0.5);
        await InjectAsync(CutAsync(Partition.Between([C], [A, B])));
        var times = await Task.WhenAll(Hosts.Select(NewNameAt).Select(name => SecondsOfAsync(() => OpenAsync(name))));
        Check(times.Max() <= 5, $"opens waited for {times.Max():0.0} s");

        Task OpenAsync(CheckpointName name) =>
            Wait.RetryAsync(() => client.OpenOrCreateAsync(name, cancel: Cancel), Wait.IsTransient, Patience, Cancel);
    }

    private async Task StickTwoHostsAsync()
    {
        await InjectAsync(BadLinks.DropLargePacketsAsync(B));
        var large = SetLargeAsync(host: 0, 100_000);
        await ExpectAlarmAsync(B, Alarm.CommitsStuck);
        foreach (var host in Hosts)
            await ExpectStatusFailsAsync(host, Hosts[B - 1].Address);
        await RepairAsync();
        await large;
        await InjectAsync(DelayAsync(B, 100));
        await PauseAsync(40);
        await ExpectAlarmAsync(B, Alarm.LinkSlow);
        ExpectNobodyLeft();
    }

    private async Task HarmTwoOfFiveAsync()
    {
        var before = Views.Count - 1;
        await InjectAsync(DelayAsync(4, 100));
        await InjectAsync(StutterAsync(5));
        await PauseAsync(45);
        ExpectNobodyLeft();
        await InjectAsync(BadLinks.DropLargePacketsAsync(4));
        await InjectAsync(BadLinks.LoseAsync(5, 20));
        await TrySetLargeAsync();
        await PauseAsync(45);
        var healthy = Views[before][..3];
        Check(!Departed.Intersect(healthy).Any(), $"gone: [{string.Join(", ", Departed)}]");
    }

    private async Task ExpectAlarmAsync(int machine, params string[] kinds)
    {
        var client = await ConnectAsync(Hosts[0].QuietOptions);
        var since = Stopwatch.StartNew();
        Alarm? found = null;
        await Wait.UntilAsync(LookAsync, Patience, Cancel);
        Check(found is not null, $"the alarm after {since.Elapsed.TotalSeconds:0.0} s: {found?.What}");

        async Task<string?> LookAsync()
        {
            var alarms = await client.Calls.CallAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), Cancel);
            found = alarms.Rows.FirstOrDefault(alarm =>
                kinds.Contains(alarm.Kind) && alarm.What.Contains(Hosts[machine - 1].Address, StringComparison.Ordinal));
            return found is null ? "no alarm" : null;
        }
    }

    private async Task ExpectStatusFailsAsync(TrialHost at, string named)
    {
        var status = await ProgramRun.OfAsync(at.Socket, [Tool, "status", "--expect", $"{Hosts.Count}"], Cancel);
        var complaint = status.Text.Split('\n').FirstOrDefault(line => line.StartsWith("checkpoint: ", StringComparison.Ordinal)) ?? "";
        Check(status.ExitCode != 0 && complaint.Contains(named, StringComparison.Ordinal), $"status exits with {status.ExitCode}: {complaint}");
    }

    private Task<BadLinks.Repair> DelayAsync(int machine, int milliseconds) => BadLinks.DelayAsync(machine, milliseconds, Site.Directory);

    private Task<BadLinks.Repair> StutterAsync(int machine)
    {
        var host = Hosts[machine - 1];
        return Stutter.BeginAsync(() => Send(host.Stop, Signal.Stop), () => Send(host.Continue, Signal.Cont));

        void Send(Action toHost, Signal toEtcd)
        {
            toHost();
            if (machine <= Etcd.Count)
                Etcd.Send(machine - 1, toEtcd);
        }
    }

    /// <param name="sign">The name of a file that disk.c looks for.</param>
    private async Task<BadLinks.Repair> HarmDiskAsync(string sign)
    {
        var file = Path.Combine(Hosts[C - 1].StoreDirectory, sign);
        await File.WriteAllTextAsync(file, "", Cancel);
        return () => Task.Run(() => File.Delete(file));
    }

    /// <summary>Pauses etcd's leaders until the one on A is elected, and connects to the member on the client's machine.</summary>
    private async Task<EtcdMeter> ConnectToEtcdAsync()
    {
        for (var leader = await Etcd.LeaderAsync(Cancel); leader != A - 1; leader = await Etcd.LeaderAsync(Cancel))
        {
            Etcd.Send(leader, Signal.Stop);
            await PauseAsync(0.7);
            Etcd.Send(leader, Signal.Cont);
            await PauseAsync(0.3);
        }

        var address = PartitionNetwork.AddressOf(ClientAt + 1);
        var tls = Options.Certificates.ForClientOf(address);
        tls.ClientCertificates = [Own(X509Certificate2.CreateFromPemFile(Options.Certificates.FileOf("peer")))];
        var meter = Own(new EtcdMeter($"https://{address}:2379", tls));
        await meter.PutAsync("probe", 1, Cancel);
        return meter;
    }

    private async Task<bool> TryPutAsync(EtcdMeter meter, int bytes)
    {
        try
        {
            await meter.PutAsync("probe", Math.Min(bytes, 1_500_000), Cancel); // etcd takes no more by default.
            return true;
        }
        catch (Exception refused) when (refused is TrialException or HttpRequestException)
        {
            return false;
        }
    }
}
