using System.Data.Common;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Serialization;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Checkpoint.Tests.Compatibility;

/// <summary>A journal that hosts of an earlier release wrote, restored from its SQL dump.</summary>
internal sealed class OldJournal : IDisposable
{
    /// <summary>Later than every row. With both clocks equal, decoded times are times since 1970.</summary>
    private const long Now = 2_000_000_000_000_000_000;

    private readonly DbConnection _connection;
    private DeadHosts? _hosts;

    private OldJournal(DbConnection connection) => _connection = connection;

    /// <summary>Each row must decode to what its own release read.</summary>
    public static void AssertRead(string release, string kind, IEnumerable<Row> rows)
    {
        var text = new RowText(HasNames: release is Release.First or Release.Second);
        var read = rows.Select(row => $"{row.Decode().GetType().Name} {row.Sequence} {text.Of(row.Decode())}");

        Assert.Equal(Release.Lines(release, $"{kind}-rows.txt"), read);
    }

    /// <param name="directory">For the SQLite file.</param>
    /// <param name="postgreSql">The connection string of a database to use instead; it is emptied.</param>
    /// <param name="movesHosts">False: the rows stay exactly as they were written, and no host may be started on them.</param>
    public static async Task<OldJournal> LoadAsync(string release, string directory, string? postgreSql = null, bool movesHosts = true)
    {
        var sql = await File.ReadAllTextAsync(Release.PathOf(release, postgreSql is null ? "sqlite.sql" : "postgresql.sql"));
        var journal = new OldJournal(
            postgreSql is null ? new SqliteConnection($"Data Source={directory}/journal.db;Pooling=False") : new NpgsqlConnection($"{postgreSql};Pooling=false"));
        if (movesHosts)
        {
            journal._hosts = new DeadHosts();
            sql = DeadHosts.Move(sql);
        }

        await journal._connection.OpenAsync();
        await using var command = journal._connection.CreateCommand();
        command.CommandText = postgreSql is null ? sql : $"DROP SCHEMA public CASCADE; CREATE SCHEMA public; {sql} RESET search_path;";
        await command.ExecuteNonQueryAsync();
        return journal;
    }

    /// <returns>Ordered by persistence id and sequence number.</returns>
    public async Task<List<Row>> RowsAsync()
    {
        await using var command = _connection.CreateCommand();
        command.CommandText = "SELECT persistence_id, sequence_number, deleted, identifier, manifest, message FROM journal WHERE identifier IS NOT NULL";
        await using var reader = await command.ExecuteReaderAsync();
        List<Row> rows = [];
        while (await reader.ReadAsync())
            rows.Add(new(reader.GetString(0), reader.GetInt64(1), reader.GetBoolean(2), reader.GetInt32(3), reader.GetString(4), (byte[])reader.GetValue(5)));
        return [.. rows.OrderBy(row => row.Id, StringComparer.Ordinal).ThenBy(row => row.Sequence)];
    }

    /// <returns>The oldest first.</returns>
    public async Task<List<View>> ViewsAsync() =>
        [.. (await RowsAsync()).Where(row => row.Serializer == HostSerializer.Id).Select(row => (View)row.Decode())];

    public void Dispose()
    {
        _hosts?.Dispose();
        _connection.Dispose();
    }

    public sealed record Row(string Id, long Sequence, bool IsDeleted, int Serializer, string Manifest, byte[] Message)
    {
        /// <summary>Both codecs throw when bytes are left over. The other rows are plain bytes that a starting host writes.</summary>
        public object Decode() => Serializer switch
        {
            CheckpointJournalSerializer.Id =>
                CheckpointEventCodec.Decode(Manifest, Message, new JournalTimes(null, Now, Now, new HostClocks())),
            HostSerializer.Id => ViewCodec.Decode(((ViewRow)new HostSerializer(null!).FromBinary(Message, Manifest)).Encoded),
            _ => Convert.ToHexString(Message),
        };
    }
}
