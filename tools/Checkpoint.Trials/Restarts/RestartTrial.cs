using System.Diagnostics;
using System.Globalization;

namespace Checkpoint.Trials.Restarts;

/// <summary>
/// Three hosts under load; each is ended with SIGTERM and started again, one after the other, again and again. A program of the C library writes on
/// each node, .NET clients write through whichever host serves them, and one more, made for the occasion, through the host that leaves.
/// </summary>
public sealed class RestartTrial(RestartOptions options, TextWriter output)
{
    private static readonly TimeSpan ViewPatience = TimeSpan.FromSeconds(10);

    private readonly Random _random = new(options.Seed);
    private readonly RestartReport _report = new();
    private readonly List<IWriter> _writers = [];
    private readonly Dictionary<TrialHost, int> _leftOut = [];
    private readonly Dictionary<IWriter, string> _roles = [];
    private string _last = "at the start";
    private int _restarts;

    /// <exception cref="TrialException">A host did not start at first, or did not take clients.</exception>
    public async Task<RestartReport> RunAsync(CancellationToken cancel)
    {
        Directory.CreateDirectory(options.Site.Directory);
        var hosts = TrialHost.Of(options.Site);
        using var machine = new BusyMachine(options);
        try
        {
            foreach (var host in hosts)
                host.Start();

            await Task.WhenAll(hosts.Select(host => host.ReadyAsync(cancel)));
            await Writers.StartAsync(_writers, hosts, options.Programs, cancel);
            machine.Begin();
            await RestartAllAsync(hosts, machine, cancel);
            return _report;
        }
        finally
        {
            foreach (var writer in _writers)
                await writer.DisposeAsync();
            foreach (var host in hosts)
                await host.DisposeAsync();
        }
    }

    /// <summary>A host that does not come back, or takes no client, or a signal, ends the trial; what was seen until then is told.</summary>
    private async Task RestartAllAsync(IReadOnlyList<TrialHost> hosts, BusyMachine machine, CancellationToken cancel)
    {
        var when = "";
        try
        {
            for (var round = 1; round <= options.Rounds; round++)
                foreach (var host in hosts.OrderBy(_ => _random.Next()).ToList())
                {
                    when = string.Create(CultureInfo.InvariantCulture, $"round {round}, {host.Name}");
                    await RestartAsync(when, host, hosts, machine, cancel);
                }

            await EndAsync(hosts);
        }
        catch (Exception fault) when (fault is TrialException or CheckpointException)
        {
            _report.Fault($"{when}: the trial ends: {fault.Message}");
        }
        catch (OperationCanceledException)
        {
            output.WriteLine($"{when}: stopped by a signal");
        }
    }

    private async Task RestartAsync(string when, TrialHost host, IReadOnlyList<TrialHost> hosts, BusyMachine machine, CancellationToken cancel)
    {
        var faultsBefore = _report.Faults.Count;
        await using var guest = await RemoteWriter.StartAsync(string.Create(CultureInfo.InvariantCulture, $"guest-{++_restarts}"), [host], cancel);
        await Task.Delay(RestartOptions.Pause * (1 + _random.NextDouble()), TimeProvider.System, cancel);
        var writers = _writers.Append(guest).Select(writer => (Writer: writer, Role: RoleOf(writer, host))).ToList();
        foreach (var (writer, role) in writers)
        {
            await writer.TakeGapAsync();
            AddLate(writer);
            _roles[writer] = role;
        }

        _last = when;
        _ = machine.TakeStops();

        var since = Stopwatch.StartNew();
        var exitCode = await host.LeaveAsync(cancel);
        var left = since.Elapsed;
        var phases = File.ReadLines(host.LogFile).LastOrDefault(line => line.Contains(": left in ", StringComparison.Ordinal)) ?? "(the log does not say)";
        phases = phases[(phases.IndexOf(": left in ", StringComparison.Ordinal) + 2)..];
        _report.Left(when, left, exitCode);
        await ComeBackAsync(when, host, machine, cancel);
        var back = since.Elapsed - left;
        _report.Returned(back);
        var leftOut = hosts.Where(other => other.ExitCode is not null).ToList();
        foreach (var other in leftOut)
        {
            Ended(when, other, machine);
            await ComeBackAsync(when, other, machine, cancel);
        }

        await Task.Delay(RestartOptions.Pause, TimeProvider.System, cancel);
        if (await OneView.FaultAsync(hosts, ViewPatience, cancel) is { } fault)
            _report.Fault($"{when}: {fault}");

        var gaps = new List<string>();
        foreach (var (writer, role) in writers)
        {
            var gap = await writer.TakeGapAsync();
            _report.Add(when, role, writer.Name, gap, writer.TakeFaults());
            gaps.Add(string.Create(CultureInfo.InvariantCulture, $"{writer.Name} {(role == "elsewhere" ? "" : $"({role}) ")}{gap.Longest.TotalSeconds:0.00}"));
        }

        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{when}: gone after {left.TotalSeconds:0.00} s ({phases}), back after {back.TotalSeconds:0.0} s; gaps: {string.Join(", ", gaps)}"));
        foreach (var wrong in _report.Faults.Skip(faultsBefore))
            output.WriteLine($"FAULT {wrong}");
        foreach (var other in leftOut)
            await BeginAnewAsync(other);
    }

    /// <summary>The handles of a program whose node was left out are dead for good (UNAVAILABLE): it is started again.</summary>
    private async Task BeginAnewAsync(TrialHost host)
    {
        var index = _writers.FindIndex(writer => writer is NativeWriter && writer.HostName == host.Name);
        await _writers[index].DisposeAsync();
        _writers[index] = await NativeWriter.StartAsync(string.Create(CultureInfo.InvariantCulture, $"c-{host.Name}-{_restarts}"), host, options.Programs);
    }

    /// <summary>What a client tells between two restarts began in the last one: its call had waited for the host until now.</summary>
    private void AddLate(IWriter writer) =>
        _report.Add(_last, _roles.GetValueOrDefault(writer, "elsewhere"), writer.Name, Gap.None, writer.TakeFaults());

    private static string RoleOf(IWriter writer, TrialHost host) =>
        writer.HostName != host.Name ? "elsewhere" : writer is NativeWriter ? "restarted" : "moved";

    /// <summary>As a supervisor does it: a host that ends is started again.</summary>
    private async Task ComeBackAsync(string when, TrialHost host, BusyMachine machine, CancellationToken cancel)
    {
        for (var tries = 0; ; tries++)
        {
            host.Start();
            try
            {
                await host.ReadyAsync(cancel);
                return;
            }
            catch (TrialException fault) when (host.ExitCode is not null && tries < 2)
            {
                Ended(when, host, machine);
                output.WriteLine(fault.Message);
            }
        }
    }

    /// <summary>3: left out by a view. Once is borne when the machine had stood still for an idle process, too.</summary>
    private void Ended(string when, TrialHost host, BusyMachine machine)
    {
        var stops = machine.TakeStops();
        _leftOut[host] = _leftOut.GetValueOrDefault(host) + 1;
        var text = $"{when}: {host.Name} has ended with {host.ExitCode}, the {_leftOut[host]}. time";
        if (host.ExitCode == 3 && stops.Count > 0)
            output.WriteLine($"{text}; an idle process saw stops as well: {string.Join(", ", stops)}");
        else
            _report.Fault(text);
    }

    private async Task EndAsync(IReadOnlyList<TrialHost> hosts)
    {
        foreach (var writer in _writers)
        {
            await writer.EndAsync();
            AddLate(writer);
        }

        // Whoever forms a cluster says so; the first start has to be the only one.
        var formed = hosts.SelectMany(host => File.ReadLines(host.LogFile)).Count(line => line.Contains("it forms the cluster", StringComparison.Ordinal));
        if (formed != 1)
            _report.Fault($"{formed} clusters were formed");
    }
}
