using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit.Xunit2;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Journal;
using Checkpoint.Tests.Tidy;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Tests.Journal;

/// <summary>The journal's first use meets a file that somebody else holds for a while, as a busy machine's other hosts do.</summary>
[Trait("Category", "Long")]
public sealed class JournalWarmUpTests : TestKit
{
    private const string Plugin = "akka.persistence.journal.views";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly string _file;

    public JournalWarmUpTests()
        : this(Path.Combine(Directory.CreateTempSubdirectory("ckpt-").FullName, "journal.db"))
    {
    }

    private JournalWarmUpTests(string file)
        : base(Prepared(file)) => _file = file;

    [Fact(DisplayName = "A journal that is locked during its initialization is tried again, and the host hears why it waits")]
    public async Task Locked_at_first()
    {
        await using var holder = new SqliteConnection($"Data Source={_file};Pooling=False");
        await holder.OpenAsync();
        await ExecuteAsync(holder, "BEGIN IMMEDIATE");
        var failed = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);

        var warm = JournalWarmUp.RunAsync(Sys, Plugin, "127.0.0.1:1", TimeSpan.FromSeconds(2), TimeProvider.System, why => failed.TrySetResult(why), CancellationToken.None);
        var why = await failed.Task.WaitAsync(Patience);
        await ExecuteAsync(holder, "ROLLBACK");
        await warm.WaitAsync(Patience);

        Assert.NotEmpty(why);
    }

    [Fact(DisplayName = "A journal that never answers is waited for until the start gives up, and each try that failed is told")]
    public async Task Locked_for_ever()
    {
        await using var holder = new SqliteConnection($"Data Source={_file};Pooling=False");
        await holder.OpenAsync();
        await ExecuteAsync(holder, "BEGIN IMMEDIATE");
        using var late = new CancellationTokenSource();

        var warm = JournalWarmUp.RunAsync(Sys, Plugin, "127.0.0.1:1", TimeSpan.FromSeconds(1), TimeProvider.System, _ => late.Cancel(), late.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => warm.WaitAsync(Patience));
    }

    [Fact(DisplayName = "The tries end with the actor system, as after a start that was refused")]
    public async Task Ended_system()
    {
        var system = Akka.Actor.ActorSystem.Create("ended", Sys.Settings.Config);
        await system.Terminate();

        var warm = JournalWarmUp.RunAsync(system, Plugin, "127.0.0.1:1", Patience, TimeProvider.System, Assert.Fail, CancellationToken.None);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => warm.WaitAsync(Patience));
    }

    [Fact(DisplayName = "A row that another process holds up beyond busy-timeout fails, and it is sure that the journal has nothing of it")]
    public async Task Locked_too_long()
    {
        var writer = Sys.ActorOf(Writer.Props("waits", Plugin, TestActor));
        await ExpectMsgAsync<Writer.Recovered>(Patience);
        await using var holder = new SqliteConnection($"Data Source={_file};Pooling=False");
        await holder.OpenAsync();
        await ExecuteAsync(holder, "BEGIN IMMEDIATE");

        writer.Tell("a");

        Assert.True(JournalErrors.ProveUnwritten((await ExpectMsgAsync<Writer.Failed>(Patience)).Cause));
    }

    [Fact(DisplayName = "A new file that another process holds while hosts start is waited for")]
    public async Task File_held_at_first()
    {
        var file = Path.Combine(Path.GetDirectoryName(_file)!, "new.db");
        var connectionString = $"Data Source={file};Default Timeout=1";
        await using var holder = new SqliteConnection($"Data Source={file};Pooling=False");
        await holder.OpenAsync();
        await ExecuteAsync(holder, "BEGIN EXCLUSIVE");
        Assert.Equal(5, Assert.Throws<SqliteException>(() => SqliteFile.Prepare(file, connectionString)).SqliteErrorCode);

        var prepared = Task.Run(() => SqliteFile.PrepareAsync(file, connectionString, Patience, TimeProvider.System));
        await ExecuteAsync(holder, "ROLLBACK");
        await prepared.WaitAsync(Patience);

        Assert.True(SqliteFile.MayBeDatabase(file));
    }

    [Fact(DisplayName = "Other users can neither read nor lock a new journal")]
    public async Task Mode_of_new_file()
    {
        var folder = Path.GetDirectoryName(_file)!;
        var connectionString = $"Data Source={folder}/new.db;Pooling=False";

        SqliteFile.Prepare($"{folder}/new.db", connectionString);
        await using var writer = new SqliteConnection(connectionString);
        await writer.OpenAsync();
        await ExecuteAsync(writer, "CREATE TABLE names (name)");

        var modes = Directory.GetFiles(folder, "new.db*").Select(File.GetUnixFileMode);
        Assert.Equal([false, false, false], modes.Select(mode => mode.HasFlag(UnixFileMode.OtherRead)));
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        SqliteConnection.ClearAllPools();
        Directory.Delete(Path.GetDirectoryName(_file)!, recursive: true);
    }

    private static async Task ExecuteAsync(SqliteConnection connection, string text)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = text;
        await command.ExecuteNonQueryAsync();
    }

    private static Config Prepared(string file)
    {
        var config = ConfigurationFactory.ParseString("akka.actor.provider = local\nakka.loggers = [\"Akka.Event.DefaultLogger, Akka\"]\nakka.loglevel = OFF\nakka.stdout-logger-class = \"\"")
            .WithFallback(HostConfiguration.From(
                ConfigurationFactory.ParseString($"checkpoint.journal.file = \"{file}\"\ncheckpoint.journal.busy-timeout = 1s")
                    .WithFallback(new HoconFiles([]).Load(Repository.PathOf("hocon/node1.conf")))).Akka);
        SqliteFile.Prepare(file, config.GetString("akka.persistence.journal.sql.connection-string"));
        return config;
    }
}
