using System.Diagnostics;
using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Trials.Faults;

/// <summary>The journal is away for a while, and half of the time a host dies meanwhile: without the journal nobody can decide who takes over, and nothing may be lost.</summary>
/// <param name="directory">Where the journal is.</param>
public sealed class JournalFaults(string directory, HostKeeper keeper, Random random)
{
    /// <summary>Of the SQLite journal.</summary>
    public const string FileName = "journal.db";

    private const string Filling = "filling";
    private const int Block = 1 << 12;

    private static readonly TimeSpan LengthMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan KillAfterMax = TimeSpan.FromSeconds(1);

    /// <summary>Of a SQLite file.</summary>
    public IReadOnlyList<FaultKind> OfFile => [Kind("disk full", Full), Kind("journal locked", Lock)];

    public IReadOnlyList<FaultKind> OfServer => [Kind("journal away", End), Kind("journal hangs", Hang)];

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
        var (length, killAfter) = (LengthMax * random.NextDouble(), KillAfterMax * random.NextDouble());
        var killed = random.Next(2) == 0 ? whole[random.Next(whole.Count)] : null;
        var what = string.Create(CultureInfo.InvariantCulture, $"{text} for {(killAfter + length).TotalSeconds:0.0} s{(killed is null ? "" : $", and {killed.Name} killed")}");
        return new Fault(
            what,
            async cancel =>
            {
                keeper.ExpectFailedStarts();
                await begin();
                await Task.Delay(killAfter, TimeProvider.System, cancel);
                killed?.Kill();
            },
            async cancel =>
            {
                await Task.Delay(length, TimeProvider.System, cancel);
                await end();
            })
        {
            Hosts = killed is null ? [] : [killed], MaySilence = true,
        };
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

    private async Task ServerAsync(string order)
    {
        using var script = Process.Start(new ProcessStartInfo("bash", ["tools/Checkpoint.Trials/lib/postgresql.bash", order, directory]) { RedirectStandardOutput = true })!;
        await script.StandardOutput.ReadToEndAsync();
        await script.WaitForExitAsync();
        if (script.ExitCode != 0)
            throw new TrialException($"the journal's server: {order} ended with {script.ExitCode}");
    }
}
