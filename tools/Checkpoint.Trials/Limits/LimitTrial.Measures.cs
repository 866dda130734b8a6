namespace Checkpoint.Trials.Limits;

public sealed partial class LimitTrial
{
    /// <returns>The hosts' share of one core while no client calls, and the mean resident size of a host at the end.</returns>
    private async Task<(double Cores, double ResidentBytes)> RestAsync()
    {
        await PauseAsync(10);
        var before = TrialHost.CpuOf(Hosts);
        var seconds = await SecondsOfAsync(() => PauseAsync(30));
        return ((TrialHost.CpuOf(Hosts) - before).TotalSeconds / seconds, Hosts.Average(host => host.Usage.ResidentBytes));
    }

    /// <summary>Kills the oldest and the youngest host by turns. The oldest has Sharding's coordinator, and starts each view.</summary>
    /// <param name="oldNames">Of checkpoints that exist, if there are any.</param>
    private async Task FailOverAsync(int kills, IEnumerable<CheckpointName> oldNames)
    {
        List<double> delays = [], restarts = [];
        for (var kill = 0; kill < kills; kill++)
        {
            // A host that was restarted is the youngest.
            var victim = Hosts[kill / 2 % Hosts.Count];
            delays.Add(await TimeFailoverAsync(victim, oldNames.Where(name => IsAtHome(name, victim)).Skip(kill).FirstOrDefault()));
            restarts.Add(await SecondsOfAsync(() => StartAsync(victim)));
        }

        if (kills == 0)
            return;
        Report.Say($"{kills} failovers: median {delays.Median():0.000} s, worst {delays.Max():0.000} s");
        Report.Figure("slowest restart, s", restarts.Max());
    }

    /// <summary>The victim is the primary of the checkpoint that is written, and the home of the names that are opened.</summary>
    /// <returns>The longest of the delays, in seconds.</returns>
    private async Task<double> TimeFailoverAsync(TrialHost victim, CheckpointName? oldName)
    {
        var written = NewNameAt(victim);
        var fresh = NewNameAt(victim);
        await using var client = await CheckpointClient.ConnectAsync(Hosts.Last(host => host != victim).QuietOptions, Cancel);
        await using (var creator = await CheckpointClient.ConnectAsync(victim.QuietOptions, Cancel))
            await (await creator.OpenOrCreateAsync(written, cancel: Cancel)).CloseAsync(Cancel);
        double[] opens = [];
        var gap = await KillAsync(victim, client, written, async () => opens = await Task.WhenAll(
            TimeAsync(() => client.OpenAsync(oldName ?? written, cancel: Cancel)),
            TimeAsync(() => client.OpenOrCreateAsync(fresh, cancel: Cancel))));
        await client.UnlinkAsync(written, Cancel);
        await client.UnlinkAsync(fresh, Cancel);
        Report.Say(
            $"kill of {victim.Name}: no write for {gap:0.000} s, old name after {opens[0]:0.000} s, new name after {opens[1]:0.000} s");
        return Math.Max(gap, opens.Max());

        static async Task<double> TimeAsync(Func<ValueTask<ICheckpoint>> open)
        {
            var since = Stopwatch.StartNew();
            await using var opened = await open();
            return since.Elapsed.TotalSeconds;
        }
    }

    /// <returns>The longest call of a client that opens, writes, closes and asks for the status all the time, in seconds.</returns>
    private async Task<double> SlowestCallAsync(Task until)
    {
        var client = await ConnectAsync(Hosts[1].QuietOptions);
        List<double> times = [];
        for (var round = 0; !until.IsCompleted; round++)
        {
            ICheckpoint opened = null!;
            times.Add(
                await SecondsOfAsync(async () => opened = await client.OpenOrCreateAsync($"safCkpt=beside-{round % 100}", cancel: Cancel)));
            times.Add(await SecondsOfAsync(() => opened.SetAsync(Section, new byte[8], cancel: Cancel).AsTask()));
            times.Add(await SecondsOfAsync(() => opened.CloseAsync(Cancel).AsTask()));
            times.Add(await SecondsOfAsync(() => client.Calls.CallAsync<SessionProtocol.NodeStatus>(Status, Cancel).AsTask()));
            await PauseAsync(0.05);
        }

        await until;
        return times.Max();
    }
}
