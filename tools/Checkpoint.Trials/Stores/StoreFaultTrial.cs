using System.Diagnostics;
using Checkpoint.Client;
using Checkpoint.Trials.Limits;

namespace Checkpoint.Trials.Stores;

/// <summary>Ends all hosts at once under load, harms a store, starts them in any order, and checks what each level promises.</summary>
/// <param name="layer">disk.c as a shared library.</param>
public sealed class StoreFaultTrial(TrialSite site, int nodes, string layer, int seed, TextWriter output)
{
    public static readonly IReadOnlyList<string> Kinds = ["kill all", "stop all", "power cut", "store wiped", "store truncated", "store flipped", "store full"];

    private static readonly TimeSpan BackgroundLossMax = TimeSpan.FromSeconds(2);

    private readonly Random _random = new(seed);
    private readonly LimitFigures _figures = new(output);
    private readonly NumberWriter[] _writers = [new("safCkpt=background-1"), new("safCkpt=background-2"), new("safCkpt=fsync-1"), new("safCkpt=fsync-2")];
    private IReadOnlyList<TrialHost> _hosts = [];
    private TimeSpan _oldestLoss;
    private long _writes;

    /// <param name="kinds">All that so many hosts can bear, if it is empty.</param>
    /// <returns>True if nothing was wrong.</returns>
    /// <exception cref="FormatException">There is no such kind.</exception>
    public async Task<bool> RunAsync(int each, IReadOnlyList<string> kinds, CancellationToken cancel)
    {
        var possible = Kinds.Where(kind => nodes > 1 || !kind.StartsWith("store ", StringComparison.Ordinal)).ToList();
        if (kinds.Except(possible).FirstOrDefault() is { } unknown)
            throw new FormatException($"--kinds {unknown}: with {nodes} hosts there are {string.Join(", ", possible)}");
        kinds = kinds.Count > 0 ? kinds : possible;
        _hosts = TrialHost.Of(
            site with
            {
                HostCommand = kinds.Any(kind => kind is "power cut" or "store full") ? ["env", $"LD_PRELOAD={Path.GetFullPath(layer)}", .. site.HostCommand] : site.HostCommand,
                Settings = [.. site.Settings, "checkpoint.store.level=background", "checkpoint.store.fsync=[\"fsync-*\"]"],
            },
            nodes);
        try
        {
            await StartAsync(wiped: null, cancel);
            await using (var client = await ConnectAsync(_hosts[0], cancel))
                await Task.WhenAll(_writers.Select(writer => writer.CreateAsync(client, cancel)));
            await UntilAsync("the first commit", _hosts[0], async client => (await StoreOfAsync(client, cancel)) is { Lag: 0, Checkpoints: > 0 }, cancel);
            for (var round = 0; round < each; round++)
                foreach (var kind in kinds)
                    await StrikeAsync(kind, withFsync: round % 3 != 2, cancel);
        }
        finally
        {
            foreach (var host in _hosts)
                await host.DisposeAsync();
        }

        _figures.Say($"{each} times each of: {string.Join(", ", kinds)}; {nodes} hosts; {_writes} writes; the oldest lost background write was {_oldestLoss.TotalSeconds:0.00} s old; {(_figures.IsClean ? "nothing" : "something")} wrong");
        return _figures.IsClean;
    }

    private static ValueTask<CheckpointClient> ConnectAsync(TrialHost host, CancellationToken cancel) => CheckpointClient.ConnectAsync(LimitCluster.LocalTo(host), cancel);

    private static async Task<SessionProtocol.StoreFigures> StoreOfAsync(CheckpointClient client, CancellationToken cancel) =>
        (await client.Calls.CallAsync<SessionProtocol.NodeStore>(new SessionProtocol.GetNodeStore(), cancel)).Figures!;

    private string StoreOf(TrialHost host) => Path.Combine(site.Directory, host.Name, "store");

    /// <param name="withFsync">Its writers cause commits all the time. Without them only the interval does.</param>
    private async Task StrikeAsync(string kind, bool withFsync, CancellationToken cancel)
    {
        var victim = _hosts[_random.Next(nodes)];
        var endedAt = await UnderLoadAsync(kind, victim, withFsync ? _writers : _writers[..2], cancel);
        Harm(kind, StoreOf(victim));
        await StartAsync(kind == "store wiped" ? victim : null, cancel);
        await using var client = await ConnectAsync(_hosts[_random.Next(nodes)], cancel);
        List<string> told = [];
        foreach (var writer in _writers)
        {
            _writes += writer.Acknowledged;
            if (await writer.CheckAsync(await client.OpenAsync(writer.Name, cancel: cancel), endedAt, cancel) is not { } lost)
                continue;
            told.Add(FormattableString.Invariant($"{writer.Name} lost {lost.TotalSeconds:0.00} s"));
            if (kind == "stop all" || _writers.AsSpan(2).Contains(writer) || lost > BackgroundLossMax)
                _figures.Check(false, $"{kind}: {told[^1]}");
            _oldestLoss = lost > _oldestLoss ? lost : _oldestLoss;
        }

        _figures.Say($"{kind}: {(told.Count == 0 ? "nothing lost" : string.Join(", ", told))}");
    }

    /// <returns>When the hosts were struck.</returns>
    private async Task<long> UnderLoadAsync(string kind, TrialHost victim, NumberWriter[] writers, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var clients = await Task.WhenAll(_hosts.Select(host => ConnectAsync(host, cancel).AsTask()));
        try
        {
            var opened = await Task.WhenAll(writers.Select((writer, index) => clients[index % nodes].OpenAsync(writer.Name, cancel: cancel).AsTask()));
            var writing = Task.WhenAll(writers.Zip(opened, (writer, checkpoint) => writer.WriteAsync(checkpoint, stop.Token)));
            if (kind == "store full")
                await FillAsync(victim, cancel);
            await Task.Delay(TimeSpan.FromMilliseconds(_random.Next(500, writers.Length == _writers.Length ? 1200 : 2600)), TimeProvider.System, cancel);
            for (var since = Stopwatch.StartNew(); writers.Any(writer => writer.Acknowledged == 0) && since.Elapsed < site.StartPatience;)
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancel);
            if (writers.Any(writer => writer.Acknowledged == 0))
                _figures.Check(false, $"{kind}: a writer got no write through");
            var endedAt = Stopwatch.GetTimestamp();
            if (kind == "stop all")
                await Task.WhenAll(_hosts.Select(host => host.LeaveAsync(cancel)));
            foreach (var host in _hosts.Where(host => host.ExitCode is null))
                host.Stop(); // All in the same moment: a kill waits for the process.
            foreach (var host in _hosts)
                host.Kill();
            await stop.CancelAsync();
            await writing;
            return endedAt;
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        }
    }

    private async Task FillAsync(TrialHost host, CancellationToken cancel)
    {
        var flag = Path.Combine(StoreOf(host), "full");
        await File.WriteAllTextAsync(flag, "", cancel);
        await UntilAsync("the alarm of a full disk", host, async client => (await StoreOfAsync(client, cancel)).IsFailing, cancel);
        File.Delete(flag);
        await UntilAsync("the end of that alarm", host, async client => !(await StoreOfAsync(client, cancel)).IsFailing, cancel);
        if (_hosts.FirstOrDefault(one => one.ExitCode is not null) is { } ended)
            _figures.Check(false, $"{ended.Name} ended beside a full disk");
    }

    private void Harm(string kind, string store)
    {
        if (kind == "store wiped")
            Directory.Delete(store, recursive: true);
        if (kind == "power cut")
            foreach (var directory in _hosts.Select(StoreOf).Append(site.Directory))
                DropUnsynced(directory);
        if (kind is not ("store truncated" or "store flipped"))
            return;
        using var file = new DirectoryInfo(store).GetFiles("content.db*").Where(one => one.Extension is ".db" or ".db-wal").MaxBy(one => one.Length)!.Open(FileMode.Open);
        if (kind == "store truncated")
            file.SetLength(_random.NextInt64(file.Length));
        for (var flips = kind == "store flipped" ? 16 : 0; flips > 0; flips--)
        {
            file.Position = _random.NextInt64(file.Length);
            var value = file.ReadByte();
            file.Position--;
            file.WriteByte((byte)(value ^ (1 << _random.Next(8))));
        }
    }

    private static void DropUnsynced(string directory)
    {
        foreach (var file in Directory.GetFiles(directory).Where(file => Path.GetExtension(file) is ".db" or ".db-wal" or ".db-shm" || Path.GetFileName(file) == "last-commit"))
            File.Delete(file);
        foreach (var synced in Directory.GetFiles(directory, "*.synced"))
            File.Copy(synced, synced[..^".synced".Length]);
    }

    /// <param name="wiped">Its store has to be given up.</param>
    private async Task StartAsync(TrialHost? wiped, CancellationToken cancel)
    {
        foreach (var host in _hosts.OrderBy(_ => _random.Next()))
            host.Start();
        if (wiped is not null)
            await UntilAsync("the alarm of a missing store", wiped, client => GiveUpAsync(client, wiped, cancel), cancel);
        await Task.WhenAll(_hosts.Select(host => host.ReadyAsync(cancel)));
    }

    private async Task<bool> GiveUpAsync(CheckpointClient client, TrialHost wiped, CancellationToken cancel)
    {
        var status = await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        var alarms = await client.Calls.CallAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), cancel);
        if (status.Nodes.Count(node => node.InView) < nodes || alarms.Rows is not [{ Kind: Alarm.StoreMissing, Hosts: [var missing] }] || missing.Address != wiped.Name)
            return false;
        await client.Calls.CallAsync(new SessionProtocol.DeclareDead([missing]), cancel);
        return true;
    }

    private async Task UntilAsync(string what, TrialHost host, Func<CheckpointClient, Task<bool>> isSo, CancellationToken cancel)
    {
        var last = "";
        for (var since = Stopwatch.StartNew(); since.Elapsed < site.StartPatience; await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancel))
        {
            try
            {
                await using var client = await ConnectAsync(host, cancel);
                if (await isSo(client))
                    return;
            }
            catch (CheckpointException starting)
            {
                last = $": {starting.Message}";
            }
        }

        throw new TrialException($"{host.Name} has not shown {what}{last}");
    }
}
