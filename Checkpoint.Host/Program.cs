using System.CommandLine;
using Akka.Event;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Doctor;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Limits;
using Checkpoint.Host.Logging;
using Checkpoint.Host.Metrics;
using Checkpoint.Host.Mirror;
using Checkpoint.Host.Relay;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;

CollectorSettings.Apply();
ProcessEnd.CatchUnhandled();
var orders = new HostOrders();
HostSignals.Install(orders);
NativeHeap.Bound();
PoolThreads.StartAll();
if (args is ["--dump-store", var store])
{
    if (StoreDump.Write(store, Console.OpenStandardOutput(), ProcessEnd.Say) is not { } failure)
        return ExitCode.Left;
    ProcessEnd.Say(failure);
    return ExitCode.StartFailed;
}

var config = new Option<FileInfo>("--config") { Description = "The host's HOCON file, such as hocon/node1.conf", Required = true };
var set = new Option<string[]>("--set") { Description = "key=value: override a setting of the file; repeatable", DefaultValueFactory = _ => [] };
var check = new Option<bool>("--check") { Description = "Only check the configuration; exit code 0 or 2" };
var doctor = new Option<bool>("--doctor") { Description = "Only diagnose this machine, for 'checkpoint doctor'" };
var shared = new Option<bool>("--shared-settings") { Description = "Only print the settings that must be equal on all hosts" };
var supervised = new Option<bool>("--stop-at-eof") { Description = "Stop when standard input ends, so that the host does not outlive the program that started it" };
var command = new RootCommand("checkpointd: one host, relay or mirror of the Checkpoint service. Exit codes: 0 stopped cleanly, 2 bad configuration, 3 evicted or too slow, 4 could not start, 5 failed, 6 stopped without saving everything.")
{
    config,
    set,
    check,
    doctor,
    shared,
    supervised,
};
command.SetAction(async (parsed, _) =>
{
    try
    {
        var (file, settings) = (parsed.GetRequiredValue(config).FullName, parsed.GetRequiredValue(set));
        var parts = HostFile.Read(file, settings);
        var limits = parsed.GetValue(check) ? null : ProcessLimits.Measure();
        var mirror = parts.IsMirror ? MirrorOptions.Read(parts, limits, parsed.GetValue(check)) : null;
        var relay = parts.IsRelay ? HostClientOptions.Read(parts, limits) : mirror?.Common;
        if (parsed.GetValue(check))
        {
            // What the process may have is not asked: the host's own will have more, or less, than an operator's.
            var read = relay is null ? HostConfiguration.Load(parts, process: null) : null;
            var files = read is null
                ? StartFiles.Faults(relay!.DataDirectory, relay.Gateway.SocketPath, relay.Log.File)
                : StartFiles.Faults(read);
            var ports = read is null ? PortFindings.Of(relay!.Http) : await PortFindings.OfAsync(read, mayRun: true);
            if (files.Concat(ports.Select(port => $"{port.What}: {port.Next}")).ToList() is [_, ..] faults)
                throw new ConfigurationFaultsException(faults);
            foreach (var warning in read?.Warnings ?? relay!.Warnings)
                StandardLines.Output.Write($"warning: {warning}", urgent: true);
            StandardLines.Output.Flush(StandardLines.Patience);
            return ExitCode.Left;
        }

        if (parsed.GetValue(shared))
        {
            var loaded = HostConfiguration.Load(parts, process: null);
            foreach (var limit in loaded.Node.ComparedLimits())
                StandardLines.Output.Write($"{limit.Key} = {limit.Value}", urgent: true);
            StandardLines.Output.Write($"checkpoint.journal.kind = {loaded.Node.Journal}", urgent: true);
            if (loaded.Options.Journal.Etcd is { } etcd)
                StandardLines.Output.Write($"checkpoint.journal.etcd.prefix = {etcd.Prefix}", urgent: true);
            StandardLines.Output.Flush(StandardLines.Patience);
            return ExitCode.Left;
        }

        if (parsed.GetValue(doctor))
        {
            var findings = relay is null
                ? await new Diagnosis(process => HostConfiguration.Load(parts, process), TimeProvider.System).RunAsync()
                : RelayFindings.Of(relay, isMirror: mirror is not null);
            foreach (var finding in findings)
                StandardLines.Output.Write(
                    $"  {finding.What.ReplaceLineEndings(" ")}\t{(finding.IsNote ? "note\t" : "")}{finding.Next}", urgent: true);
            StandardLines.Output.Flush(StandardLines.Patience);
            return ExitCode.Left;
        }

        if (parsed.GetValue(supervised))
            HostSignals.LeaveAtEndOfInput(orders);
        using var collections = relay is null ? null : CollectorSettings.CollectYoungRegularly(TimeProvider.System);
        if (mirror is not null)
            return await MirrorLife.RunAsync(mirror, orders);
        if (relay is not null)
            return await RelayLife.RunAsync(relay, orders);
        HostConfiguration Load() => HostConfiguration.Load(file, settings);
        var configuration = HostConfiguration.Load(parts, limits);
        StandardLines.Use(configuration.Options.Log.Format);
        ReusedBuffer.IsPoisoning = configuration.Options.Faults is not null;
        var owner = new HostOwner(
            orders,
            Load,
            options => LineLog.Open(options, StandardLines.Output, TimeProvider.System),
            line => StandardLines.Output.Write(LineFormat.Ready(line, configuration.Options.NodeName, TimeProvider.System.GetUtcNow(), StandardLines.Output.Format), urgent: true),
            (why, _) => ProcessEnd.Abort(why),
            Environment.GetEnvironmentVariable)
        {
            SendsToMirror = true,
        };
        using var export = MetricExport.Start(configuration.Options.Otlp, configuration.Options.NodeName, why => StandardLines.Complain($"checkpointd: {why}", LogLevel.WarningLevel));
        var end = await new HostLife(configuration, owner, BootClock.Instance).RunAsync();
        if (end.ExitCode is ExitCode.StartFailed or ExitCode.BadConfiguration)
            ProcessEnd.Say($"checkpointd: {end.Why}");
        return end.ExitCode;
    }
    catch (ConfigurationFaultsException e)
    {
        foreach (var line in e.Faults.Select(fault => $"  {fault}").Prepend($"checkpointd: {e.Faults.Count} error(s) in the configuration:"))
            StandardLines.Complain(line);
        StandardLines.Error.Flush(StandardLines.Patience);
        return ExitCode.BadConfiguration;
    }
    catch (StartFailedException e)
    {
        ProcessEnd.Say($"checkpointd: {e.Message}");
        return ExitCode.StartFailed;
    }
});

// Signals are HostSignals': the library's own handler would end the process under a leave that is on its way.
var result = command.Parse(args);
if (result.UnmatchedTokens.Any(word => !word.StartsWith('-') || word.Contains('=')))
{
    // The library would repeat the word, which may be a password.
    ProcessEnd.Say("checkpointd: an argument belongs to no option. Write --config FILE, and each setting as --set key=value without spaces");
    return ExitCode.BadConfiguration;
}

var status = await result.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
return result.Errors.Count > 0 ? ExitCode.BadConfiguration : status;
