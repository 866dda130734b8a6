using Checkpoint.Trials.Peers;

namespace Checkpoint.Trials.Backups;

/// <summary>Times export and import by turns with Redis's SAVE and <c>redis-cli --pipe</c>, and then exports under load.</summary>
public sealed class BackupTrial(TrialOptions options) : Trial(options)
{
    private const int Sections = 100;
    private const int Bytes = 200;

    private readonly int _checkpoints = options.Number("checkpoints");
    private readonly string _file = Path.Combine(options.Site.Directory, "all.ckpt");
    private readonly string _emptyFile = Path.Combine(options.Site.Directory, "empty.ckpt");
    private readonly string _commands = Path.Combine(options.Site.Directory, "commands");

    protected override async Task RunScenarioAsync()
    {
        var rounds = Options.Number("rounds");
        await StartAsync(CreateHosts(Site));
        var redis = Own(await RedisServers.StartAsync(Options.Program("redis-server"), $"{Site.Directory}/redis", Cancel));
        var client = await ConnectAsync(Hosts[0].LocalOptions);
        await FillAsync(client, sections: 0, _emptyFile);
        await FillAsync(client, Sections, _file);
        await File.WriteAllTextAsync(_commands, string.Concat(Enumerable.Range(0, _checkpoints * Sections).Select(SetOf)), Cancel);
        for (var round = 0; round < rounds; round++)
            await MeasureAsync(client, redis);
        Compare("export", "the start of the command", "SAVE");
        Compare("import", "creating the checkpoints", "--pipe");
        await new ExportUnderLoad(client, Options.Number("synchronous"), arguments => RunProgramAsync([Tool, .. arguments]), Site.Directory)
            .RunAsync(Options.Number("warm"), rounds, Options.Output, Cancel);
    }

    /// <summary>Random text, so that Redis cannot compress it away.</summary>
    private static string ValueOf(int number) => new Random(number).GetHexString(Bytes);

    private static string SetOf(int number) => $"*3\r\n$3\r\nSET\r\n$9\r\n{number:D9}\r\n${Bytes}\r\n{ValueOf(number)}\r\n";

    private Task ForAllAsync(Func<int, CancellationToken, ValueTask> call) => ForAsync(0, _checkpoints, 32, call);

    private async Task FillAsync(CheckpointClient client, int sections, string file)
    {
        await ForAllAsync(
            async (number, stop) =>
            {
                await using var checkpoint = await client.OpenOrCreateAsync($"backup-{number}", new() { Retention = TimeSpan.FromDays(1) }, cancel: stop);
                await Task.WhenAll(Enumerable.Range(number * Sections, sections).Select(
                    key => checkpoint.SetAsync($"{key:D9}", System.Text.Encoding.ASCII.GetBytes(ValueOf(key)), cancel: stop).AsTask()));
            });
        await RunProgramAsync([Tool, "export", file]);
    }

    private async Task MeasureAsync(CheckpointClient client, RedisServers redis)
    {
        foreach (var (name, file) in new[] { ("creating the checkpoints", _emptyFile), ("import", _file) })
        {
            await ForAllAsync((number, stop) => client.UnlinkAsync($"backup-{number}", stop));
            await TimeAsync(name, [Tool, "import", file]);
        }

        await RunProgramAsync(["redis-cli", "-p", $"{redis.Port}", "FLUSHALL"]);
        await TimeAsync("--pipe", ["sh", "-c", "redis-cli -p $0 --pipe <\"$1\"", $"{redis.Port}", _commands]);
        await TimeAsync("the start of the command", [Tool, "export", "--replace", "/dev/null", "backup-0"]);
        File.Delete(_file);
        await TimeAsync("export", [Tool, "export", _file]);
        await TimeAsync("SAVE", ["redis-cli", "-p", $"{redis.Port}", "SAVE"]);
    }

    private async Task TimeAsync(string name, string[] command) =>
        Report.Sample(name, await SecondsOfAsync(() => RunProgramAsync(command)));

    private Task<string> RunProgramAsync(string[] command) => ProgramRun.TextOfAsync(Hosts[0].Socket, command, Cancel);

    private void Compare(string ours, string aside, string redis)
    {
        Report.Say($"{ours}: {Median(ours):0.00} s, of which {Median(aside):0.00} s for {aside}; Redis's {redis}: {Median(redis):0.00} s; "
            + $"the rest takes {(Median(ours) - Median(aside)) / Median(redis):0.0} times as long");

        double Median(string name) => Report.Samples(name).Median();
    }
}
