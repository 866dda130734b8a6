using Microsoft.Data.Sqlite;

namespace Checkpoint.Trials.Faults;

/// <summary>The journal is away for a while, and half of the time a host dies meanwhile: without the journal nobody can decide who takes over, and nothing may be lost.</summary>
/// <param name="directory">Where the journal is.</param>
public sealed class JournalFaults(string directory, HostKeeper keeper, Random random)
{
    /// <summary>Of the SQLite journal.</summary>
    private const string FileName = "journal.db";

    private const string Filling = "filling";
    private const int Block = 1 << 12;

    /// <summary>Of a SQLite file.</summary>
    public IReadOnlyList<FaultKind> OfFile => [Kind("disk full", Full), Kind("journal locked", Lock)];

    public IReadOnlyList<FaultKind> OfServer => [Kind("journal away", End), Kind("journal hangs", Hang)];

    /// <param name="order">"stop", "start", "hang" or "continue".</param>
    public static Task OrderServerAsync(string order, string directory) =>
        ProgramRun.TextOfAsync("", ["bash", "tools/Checkpoint.Trials/lib/postgresql.bash", order, directory], CancellationToken.None);

    private static FaultKind Kind(string name, Func<IReadOnlyList<TrialHost>, Fault> make) => new(name, FaultPart.Journal, 1, make);

    /// <summary>It has a small disk of its own.</summary>
    private Fault Full(IReadOnlyList<TrialHost> whole) => Away(whole, "the journal's disk is full", FillAsync, () => Task.Run(() => File.Delete(Path.Combine(directory, Filling))));

    /// <summary>Another process writes into it, and does not come to an end.</summary>
    private Fault Lock(IReadOnlyList<TrialHost> whole)
    {
        SqliteConnection? other = null;
        return Away(whole, "the journal is locked", async () => other = await OpenAsync("BEGIN IMMEDIATE"), () => other!.DisposeAsync().AsTask());
    }

    /// <summary>The server ends without a word, and is started again.</summary>
    private Fault End(IReadOnlyList<TrialHost> whole) => Away(whole, "the journal's server ended", () => ServerAsync("stop"), () => ServerAsync("start"));

    /// <summary>The server's machine hangs: connections are there, and no answer comes.</summary>
    private Fault Hang(IReadOnlyList<TrialHost> whole) => Away(whole, "the journal's server stopped", () => ServerAsync("hang"), () => ServerAsync("continue"));

    public Fault Away(IReadOnlyList<TrialHost> whole, string text, Func<Task> begin, Func<Task> end)
    {
        var killAfter = random.Seconds(0, 1);
        TrialHost[] killed = random.Next(2) == 0 ? [random.Pick(whole)] : [];
        var what = killed is [var host] ? $"{host.Name} killed while {text}" : text;
        return Fault.Lasting(what, random.Seconds(0, 5), BeginAsync, _ => end()).Silencing(killed);

        async Task BeginAsync(CancellationToken cancel)
        {
            keeper.ExpectFailedStarts();
            await begin();
            await Task.Delay(killAfter, TimeProvider.System, cancel);
            Array.ForEach(killed, victim => victim.Kill());
        }
    }

    /// <summary>Left to itself SQLite writes for long where it has written before; so that place is given back first.</summary>
    private async Task FillAsync()
    {
        await using (await OpenAsync("PRAGMA wal_checkpoint(TRUNCATE)"))
        await using (var file = new FileStream(Path.Combine(directory, Filling), FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0))
        {
            try
            {
                while (true)
                    await file.WriteAsync(new byte[Block]);
            }
            catch (IOException)
            {
                // Full, which was wanted.
            }
        }
    }

    private async Task<SqliteConnection> OpenAsync(string command)
    {
        var connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = Path.Combine(directory, FileName), Pooling = false }.ToString());
        await connection.OpenAsync();
        await using var begin = connection.CreateCommand();
        begin.CommandText = command;
        await begin.ExecuteNonQueryAsync();
        return connection;
    }

    private Task ServerAsync(string order) => OrderServerAsync(order, directory);
}
