using System.Diagnostics;
using Checkpoint.Client;
using Checkpoint.Trials.Peers;

namespace Checkpoint.Trials.Backups;

/// <summary>Times export and import by turns with Redis's SAVE and <c>redis-cli --pipe</c>, and then exports under load.</summary>
public sealed class BackupTrial(int checkpoints, string tool, string programs, TrialSite site, TextWriter output)
{
    private const int Sections = 100;
    private const int Bytes = 200;

    private readonly List<(string Name, double Seconds)> _times = [];
    private readonly string _file = Path.Combine(site.Directory, "all.ckpt");
    private readonly string _emptyFile = Path.Combine(site.Directory, "empty.ckpt");
    private readonly string _commands = Path.Combine(site.Directory, "commands");
    private string _socket = "";

    /// <exception cref="TrialException">A command failed, or an export was torn.</exception>
    public async Task RunAsync(int warmSeconds, int synchronousPercent, int rounds, CancellationToken cancel)
    {
        await using var cluster = await TrialCluster.StartAsync(site, "hosts", cancel);
        await using var redis = await RedisServers.StartAsync(Path.Combine(programs, "redis-server"), $"{site.Directory}/redis", cancel);
        await using var client = await cluster.ConnectAsync(cancel);
        _socket = cluster.Hosts[0].Socket;
        await FillAsync(client, sections: 0, _emptyFile, cancel);
        await FillAsync(client, Sections, _file, cancel);
        await File.WriteAllTextAsync(_commands, string.Concat(Enumerable.Range(0, checkpoints * Sections).Select(SetOf)), cancel);
        for (var round = 0; round < rounds; round++)
            await MeasureAsync(client, redis, cancel);
        Compare("export", "the start of the command", "SAVE");
        Compare("import", "creating the checkpoints", "--pipe");
        await new ExportUnderLoad(client, synchronousPercent, arguments => TimeAsync("", [tool, .. arguments], cancel), site.Directory)
            .RunAsync(warmSeconds, rounds, output, cancel);
    }

    /// <summary>Random text, so that Redis cannot compress it away.</summary>
    private static string ValueOf(int number) => new Random(number).GetHexString(Bytes);

    private static string SetOf(int number) => $"*3\r\n$3\r\nSET\r\n$9\r\n{number:D9}\r\n${Bytes}\r\n{ValueOf(number)}\r\n";

    private Task ForAllAsync(Func<int, CancellationToken, ValueTask> call, CancellationToken cancel) =>
        Parallel.ForAsync(0, checkpoints, new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = cancel }, call);

    private async Task FillAsync(CheckpointClient client, int sections, string file, CancellationToken cancel)
    {
        await ForAllAsync(
            async (number, stop) =>
            {
                await using var checkpoint = await client.OpenOrCreateAsync($"backup-{number}", new() { Retention = TimeSpan.FromDays(1) }, cancel: stop);
                await Task.WhenAll(Enumerable.Range(number * Sections, sections).Select(
                    key => checkpoint.SetAsync($"{key:D9}", System.Text.Encoding.ASCII.GetBytes(ValueOf(key)), cancel: stop).AsTask()));
            },
            cancel);
        await TimeAsync("", [tool, "export", file], cancel);
    }

    private async Task MeasureAsync(CheckpointClient client, RedisServers redis, CancellationToken cancel)
    {
        foreach (var (name, file) in new[] { ("creating the checkpoints", _emptyFile), ("import", _file) })
        {
            await ForAllAsync((number, stop) => client.UnlinkAsync($"backup-{number}", stop), cancel);
            await TimeAsync(name, [tool, "import", file], cancel);
        }

        await TimeAsync("", ["redis-cli", "-p", $"{redis.Port}", "FLUSHALL"], cancel);
        await TimeAsync("--pipe", ["sh", "-c", "redis-cli -p $0 --pipe <\"$1\"", $"{redis.Port}", _commands], cancel);
        await TimeAsync("the start of the command", [tool, "export", "--replace", "/dev/null", "backup-0"], cancel);
        File.Delete(_file);
        await TimeAsync("export", [tool, "export", _file], cancel);
        await TimeAsync("SAVE", ["redis-cli", "-p", $"{redis.Port}", "SAVE"], cancel);
    }

    private async Task TimeAsync(string name, string[] command, CancellationToken cancel)
    {
        var since = Stopwatch.StartNew();
        if (await ProgramRun.OfAsync(_socket, command, cancel) is { ExitCode: not 0 } failed)
            throw new TrialException($"{string.Join(' ', command)}: {failed.Text}");
        _times.Add((name, since.Elapsed.TotalSeconds));
    }

    private void Compare(string ours, string aside, string redis)
    {
        output.WriteLine($"{ours}: {Median(ours):0.00} s, of which {Median(aside):0.00} s for {aside}; Redis's {redis}: {Median(redis):0.00} s; "
            + $"the rest takes {(Median(ours) - Median(aside)) / Median(redis):0.0} times as long");

        double Median(string name) => PeerSample.Median(_times.Where(time => time.Name == name).Select(time => time.Seconds));
    }
}
