using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Views;
using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Journal;
using Checkpoint.Tests.Processes;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Checkpoint.Tests.Hosting;

/// <summary>What operators are told before, during and after the loss of the last replica.</summary>
[Trait("Category", "Long")]
public sealed class LossSpecs(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>, IDisposable
{
    private const string Destroys = "this stop destroys content";
    private const string WereLost = "Lost ";

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
    private readonly int[] _ports = HostCluster.FreePorts(3);
    private CheckpointHostTests.Lines _log = new();
    private string? _postgreSql;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "A start that lost checkpoints says how many and when in the log, status, doctor and metrics; a later start reports only what is new")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reported_once(bool hasPostgreSql)
    {
        await UseJournalAsync(hasPostgreSql);
        await using (var host = await StartAsync(0))
        {
            await PutAsync(host, "one");
            await PutAsync(host, "two");
            await MakeWhatIsNoLossAsync(host);
        }

        var began = AisTime.Now(TimeProvider.System);
        long foundAt;
        await using (var host = await StartAsync(0))
        {
            await _log.HasAsync("Lost 2 checkpoints (one, two): no running host has a replica");
            var loss = await LastLossAsync(host);
            foundAt = loss.GetProperty("foundAt").GetInt64();
            Assert.InRange(foundAt, began, AisTime.Now(TimeProvider.System));
            Assert.Equal(2, loss.GetProperty("checkpoints").GetInt32());
            Assert.Matches("\nlost 2 checkpoints \\(one, two\\), found at 2.*Z\n", (await RunAsync(host, "status")).Out);
            Assert.Matches("(?m)^lost 2 checkpoints \\(one, two\\), found at 2.*Z\n  next: .*checkpoint import", (await RunAsync(host, "doctor")).Out);
            using var http = new HttpClient();
            var metrics = await http.GetStringAsync(new Uri($"http://127.0.0.1:{_ports[2]}/metrics"));
            Assert.Contains("\ncheckpoint_last_loss_checkpoints 2\n", metrics, StringComparison.Ordinal);
            Assert.Contains($"\ncheckpoint_last_loss_timestamp_seconds {foundAt / AisTime.NanosecondsPerSecond}\n", metrics, StringComparison.Ordinal);
        }

        await using (var host = await StartAsync(0))
        {
            Assert.Equal(foundAt, (await LastLossAsync(host)).GetProperty("foundAt").GetInt64());
            await PutAsync(host, "two");
            Assert.DoesNotContain(_log.All, line => line.Contains(WereLost, StringComparison.Ordinal));
        }

        await using (var host = await StartAsync(0))
            Assert.Equal(["two"], (await LastLossAsync(host)).GetProperty("names").EnumerateArray().Select(name => name.GetString()));
    }

    [Fact(DisplayName = "After a loss a dated backup is written and fails, until the operator accepts that one loss")]
    public async Task Dated_backup()
    {
        await using (var host = await StartAsync(0))
            await PutAsync(host, "one");
        string[] accept;
        await using (var host = await StartAsync(0))
        {
            await PutAsync(host, "two");
            var monday = await ExportAsync(host, "monday");
            Assert.Equal(1, monday.ExitCode);
            Assert.Contains("the hosts have lost 1 checkpoint (one)", monday.Error, StringComparison.Ordinal);
            Assert.Contains("two", (await CliRun.OfAsync("import", Path.Combine(_directory, "monday"), "--list")).Out);
            accept = [.. monday.Error.Split(' ').SkipWhile(word => word != "--accept-loss").Take(2)];
            Assert.Contains(accept[1], (await RunAsync(host, "status")).Out, StringComparison.Ordinal);
            Assert.Equal(1, (await ExportAsync(host, "forced", "--force")).ExitCode);
            Assert.Equal(0, (await ExportAsync(host, "tuesday", accept)).ExitCode);
            Assert.Equal(0, (await ExportAsync(host, "unconcerned", "two")).ExitCode);
        }

        await using (var host = await StartAsync(0))
            Assert.Equal(1, (await ExportAsync(host, "wednesday", accept)).ExitCode);

        Task<CliRun> ExportAsync(CheckpointHost host, string file, params string[] more) =>
            CliRun.OfAsync(["export", Path.Combine(_directory, file), .. more, "--timeout", "30s", "--socket", host.SocketPath]);
    }

    [Fact(DisplayName = "A restart beside a host that stays is no loss and no warning; when all hosts stop at once, one warns, and all report the loss afterwards")]
    public async Task Two_hosts()
    {
        await using var first = await StartAsync(0);
        await using (var earlier = await StartAsync(1, keepsLog: true))
            await PutAsync(earlier, "one");
        await using var second = await StartAsync(1, keepsLog: true);
        Assert.DoesNotContain(_log.All, line => line.Contains(Destroys, StringComparison.Ordinal));

        await Task.WhenAll(first.DisposeAsync().AsTask(), second.DisposeAsync().AsTask());
        await _log.HasAsync(Destroys);
        Assert.DoesNotContain(_log.All, line => line.Contains(WereLost, StringComparison.Ordinal));

        var starts = new[] { StartAsync(0), StartAsync(1, keepsLog: true) };
        await using var third = await starts[0];
        await using var fourth = await starts[1];
        var loss = await LastLossAsync(third);
        Assert.Equal(1, loss.GetProperty("checkpoints").GetInt32());
        Assert.Equal(loss.GetRawText(), (await LastLossAsync(fourth)).GetRawText());
    }

    [Theory(DisplayName = "A loss of 100,000 checkpoints is counted exactly, without what a killed start has left, and is one row in the journal")]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Release")]
    public async Task Many_names(bool hasPostgreSql)
    {
        const int Names = 100_000;
        await UseJournalAsync(hasPostgreSql);
        await (await StartAsync(0)).DisposeAsync();
        await using DbConnection journal = _postgreSql is null ? new SqliteConnection($"Data Source={_directory}/journal.db;Pooling=False") : new NpgsqlConnection(_postgreSql);
        await journal.OpenAsync();
        await using var command = journal.CreateCommand();
        var times = new JournalTimes(null, 0, 0, new HostClocks());
        foreach (var numbers in Enumerable.Range(0, Names + 1).Chunk(5_000))
        {
            var rows = numbers.SelectMany(number => new[]
            {
                RowOf(number, 1, new CheckpointEvents.TermStarted(new CheckpointName(number < Names ? $"n{number}" : "safCkpt=rehearsal-127.0.0.1:1"), 1)),
                RowOf(number, 2, new CheckpointEvents.Created(new IncarnationId(Guid.NewGuid()), EntityRehearsal.Attributes, 0)),
            });
            command.CommandText = $"INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, manifest, identifier) VALUES {string.Join(',', rows)}";
            await command.ExecuteNonQueryAsync();
        }

        await using var host = await StartAsync(0);

        await _log.HasAsync("Lost 100000 checkpoints (n0, n1, n10, n100, n1000 and 99995 more)");
        command.CommandText = "SELECT count(*) FROM journal WHERE persistence_id = 'checkpoint-losses'";
        Assert.Equal(1L, await command.ExecuteScalarAsync());

        string RowOf(int number, int sequence, CheckpointEvents.Event row)
        {
            var hex = Convert.ToHexString(CheckpointEventCodec.Encode(row, times));
            var message = hasPostgreSql ? $@"'\x{hex}'" : $"x'{hex}'";
            return $"(0, false, 'checkpoint-n{number}', {sequence}, {message}, '{CheckpointEventCodec.ManifestOf(row)}', {CheckpointJournalSerializer.Id})";
        }
    }

    [Fact(DisplayName = "drain of the last host needs --yes, and the host then logs what it destroys")]
    public async Task Drain_of_the_last_host()
    {
        await using var host = await StartAsync(0);
        await PutAsync(host, "one");

        var refused = await RunAsync(host, "drain", "node0");

        Assert.Equal(ExitCode.Usage, refused.ExitCode);
        Assert.Matches("nothing was done. node0 has the last replica of 1 checkpoint \\(one\\): it is the only host\n  next: .*--yes", refused.Error);
        Assert.Equal("x", (await RunAsync(host, "get", "one", "a")).Out);
        Assert.Equal(JsonValueKind.Null, (await LastLossAsync(host)).ValueKind);
        Assert.Equal(ExitCode.Ok, (await RunAsync(host, "drain", "node0", "--yes")).ExitCode);
        await _log.HasAsync($"{Destroys}: node0 has the last replica of 1 checkpoint (one)");
    }

    /// <summary>One that is deleted, one that is unlinked but still open, the service's own, and one whose retention ends while no host runs.</summary>
    private static async Task MakeWhatIsNoLossAsync(CheckpointHost host)
    {
        await using var client = await CheckpointClient.ConnectAsync(host.ClientOptions);
        await PutAsync(host, "deleted");
        Assert.Equal(ExitCode.Ok, (await RunAsync(host, "unlink", "deleted")).ExitCode);
        await client.OpenOrCreateAsync(ActiveNames.Checkpoint, CheckpointAttributes.Of(ActiveNames.Attributes));
        await client.OpenOrCreateAsync("safCkpt=unlinked");
        await client.UnlinkAsync("safCkpt=unlinked");
        await PutAsync(host, "expired", "--retention", "300ms");
        var expires = Task.Delay(TimeSpan.FromMilliseconds(300), TimeProvider.System);
        await host.DisposeAsync();
        await expires;
    }

    private static async Task PutAsync(CheckpointHost host, string name, params string[] more) =>
        Assert.Equal(ExitCode.Ok, (await RunAsync(host, ["put", name, "a", "--text", "x", .. more])).ExitCode);

    private static async Task<JsonElement> LastLossAsync(CheckpointHost host) =>
        JsonSerializer.Deserialize<JsonElement>((await RunAsync(host, "status", "--json")).Out).GetProperty("lastLoss");

    private static Task<CliRun> RunAsync(CheckpointHost host, params string[] arguments) => CliRun.OfAsync([.. arguments, "--socket", host.SocketPath, "--timeout", "60s"]);

    private async Task UseJournalAsync(bool hasPostgreSql)
    {
        if (!hasPostgreSql)
            return;
        var database = $"d{Guid.NewGuid():N}";
        await using var source = NpgsqlDataSource.Create(server.ConnectionString);
        await using var command = source.CreateCommand($"CREATE DATABASE {database}");
        await command.ExecuteNonQueryAsync();
        _postgreSql = new NpgsqlConnectionStringBuilder(server.ConnectionString) { Database = database }.ConnectionString;
    }

    private Task<CheckpointHost> StartAsync(int number, bool keepsLog = false)
    {
        _log = keepsLog ? _log : new();
        var journal = _postgreSql is null ? $"file = \"{_directory}/journal.db\"" : $"kind = postgresql, file = \"\", connection-string = \"{_postgreSql}\"";
        return CheckpointHost.StartAsync(
            new()
            {
                NodeName = $"node{number}",
                Port = _ports[number],
                Seeds = [.. _ports[..2].Select(port => $"127.0.0.1:{port}")],
                DataDirectory = Path.Combine(_directory, number.ToString(CultureInfo.InvariantCulture)),
                Hocon = $$"""
                    checkpoint {
                      journal { {{journal}} }
                      secret-file = "{{TestSecret.File}}"
                      store.level = memory
                      http.endpoint = {{(number == 0 ? _ports[2] : 0)}}
                    }
                    {{TestTimes.Hocon}}
                    """,
            },
            new LoggerFactory([_log]));
    }
}
