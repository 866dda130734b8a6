using System.Globalization;
using System.Net;
using System.Text;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using Checkpoint.Demonstration;
using Checkpoint.Launcher;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>Runs two sites on this machine, kills the first under writes, promotes its mirror, and says what was lost.</summary>
internal sealed class MirrorDemo(Invocation invocation, string program)
{
    private const string Orders = "safCkpt=orders";

    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan WriteTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WritePause = TimeSpan.FromMilliseconds(2);

    private readonly string _directory = Directory.CreateTempSubdirectory("checkpoint-").FullName;
    private readonly List<HostProcess> _processes = [];

    /// <summary>When each order was acknowledged, in nanoseconds since 1970 UTC.</summary>
    private readonly List<long> _acknowledged = [];

    private TimeProvider Clock => invocation.Terminal.Clock;

    private TextWriter Steps => invocation.Json ? invocation.Terminal.Error : invocation.Terminal.Out;

    public async Task RunAsync(CancellationToken cancel)
    {
        var keepsLogs = false;
        try
        {
            await ShowAsync(cancel);
        }
        catch (InvalidOperationException failure)
        {
            keepsLogs = true;
            throw new CliFailure(ExitCode.Refused, failure.Message, $"the logs are in {_directory}");
        }
        finally
        {
            await KillAsync(_processes);
            if (!keepsLogs)
                Directory.Delete(_directory, recursive: true);
        }
    }

    private static async Task KillAsync(List<HostProcess> processes)
    {
        processes.ForEach(process => process.Send(Signal.Kill));
        await Task.WhenAll(processes.Select(process => process.ExitCodeAsync(CancellationToken.None)));
    }

    private async Task ShowAsync(CancellationToken cancel)
    {
        Say("starting the first site with 3 hosts, and the second with a mirror and a host of its own");
        var ports = HostLaunch.OnLoopback(4);
        var first = StartSite("first", [.. ports.Take(3)]);
        var second = StartSite("second", [ports[3]]);
        await using var source = await ConnectAsync(first[0], cancel);
        await using var mirror = await ConnectAsync(Start(first[0].Launch with { IsMirror = true, Settings = [] }), cancel);
        await using var target = await ConnectAsync(second[0], cancel);
        await WriteAsync(source, mirror, cancel);

        await KillAsync(first);
        Say($"killed all hosts of the first site, after {_acknowledged.Count} acknowledged orders");
        Say("checkpoint mirror promote --force --yes");
        await new MirrorPromotion(invocation, mirror, target, new(IsForced: true, IsSure: true)) { IsSilent = invocation.Json }.RunAsync(cancel);
        var promised = (await mirror.AskAsync<MirrorStatus>(new GetMirrors(), cancel)).RoundTime;
        Report(await CountAsync(target, _acknowledged.Count(time => time < promised), cancel));
    }

    private async Task WriteAsync(HostLink source, HostLink mirror, CancellationToken cancel)
    {
        var orders = await source.CallAsync(client => client.OpenOrCreateAsync(Orders, cancel: cancel), cancel);
        var began = Clock.GetTimestamp();
        Say("writing numbered orders at the first site");
        for (var shown = 0; shown < WriteTime.TotalSeconds;)
        {
            var report = (await mirror.AskAsync<MirrorStatus>(new GetMirrors(), cancel)).Report;
            if (Clock.GetElapsedTime(began) > StartLimit)
                throw new InvalidOperationException(report.Text);
            Say($"  {_acknowledged.Count} orders; mirror: {report.Summary}");
            shown += report.HasRound ? 1 : 0;
            for (var second = Clock.GetTimestamp(); Clock.GetElapsedTime(second).TotalSeconds < 1;)
            {
                await Task.Delay(WritePause, Clock, cancel);
                var id = $"{_acknowledged.Count}";
                await source.CallAsync(_ => orders.CreateSectionAsync(id, Encoding.UTF8.GetBytes($"order {id}"), cancel: cancel), cancel);
                _acknowledged.Add(AisTime.Now(Clock));
            }
        }
    }

    private async Task<int> CountAsync(HostLink target, int promised, CancellationToken cancel)
    {
        var orders = await target.CallAsync(client => client.OpenOrCreateAsync(Orders, cancel: cancel), cancel);
        var found = (await target.SectionsAsync(orders, cancel)).Select(section => $"{section.Id}").ToHashSet();
        var isPrefix = found.SetEquals(Enumerable.Range(0, found.Count).Select(number => $"{number}"));
        return isPrefix && found.Count >= promised && found.Count <= _acknowledged.Count
            ? found.Count
            : throw new InvalidOperationException($"the second site has {found.Count} orders, which are not the first {promised} or more");
    }

    private void Report(int kept)
    {
        var lost = _acknowledged.Count - kept;
        var seconds = lost == 0 ? 0 : AisTime.ToTimeSpan(_acknowledged[^1] - _acknowledged[kept]).TotalSeconds;
        if (!invocation.Json)
        {
            Say(string.Create(CultureInfo.InvariantCulture, $"the second site has the first {kept} orders without a gap; lost: {lost}, of the last {seconds:0.00} s"));
            return;
        }

        JsonOutput.Document(invocation.Terminal, new(kept, lost, Math.Round(seconds, 3)), MirrorShapes.Default.MirrorDemoJson);
    }

    private List<HostProcess> StartSite(string name, IReadOnlyList<DnsEndPoint> members)
    {
        var site = Directory.CreateDirectory(Path.Combine(_directory, name)).FullName;
        var launch = new HostLaunch
        {
            Command = DotNetProgram.Command(program),
            ConfigFile = "/dev/null",
            ClusterDirectory = site,
            Members = members,
            Index = 0,
            SecretFile = Path.Combine(site, "secret"),
            Settings =
            [
                .. HostGroup.RelaxedTimeouts, "akka.remote.checkpoint-tcp.hostname=127.0.0.1", "checkpoint.store.level=background",
                $"checkpoint.journal.file={Path.Combine(site, "journal.db")}",
            ],
        };
        return [.. members.Select((_, index) => Start(launch with { Index = index }))];
    }

    private HostProcess Start(HostLaunch launch)
    {
        _processes.Add(HostProcess.StartWithLogFile(launch));
        return _processes[^1];
    }

    private async Task<HostLink> ConnectAsync(HostProcess process, CancellationToken cancel)
    {
        var isReady = await process.WaitForReadyFileAsync(StartLimit, cancel);
        if (!isReady)
            throw new InvalidOperationException($"{process.Name} has not started; {process.LogTail()}");
        var patient = invocation with { Budget = invocation.Budget.AtLeast(MirrorPromotion.CallLimit).ForEach() };
        return await patient.At(process.Launch.Socket).ConnectAsync(cancel);
    }

    private void Say(string line)
    {
        Steps.WriteLine(line);
        Steps.Flush();
    }
}

internal sealed record MirrorDemoJson(int Kept, int Lost, double LostSeconds);
