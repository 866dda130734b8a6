using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Checkpoint.Tests.Compatibility;

/// <summary>A journal that hosts of an earlier release wrote, restored from its SQL dump.</summary>
internal sealed class OldJournal : IDisposable
{
    private readonly DbConnection _connection;

    /// <summary>Bound and not listening, so that the recorded hosts are known to be dead.</summary>
    private readonly List<Socket> _ports = [];

    private OldJournal(DbConnection connection) => _connection = connection;

    /// <summary>Replaces 127.0.0.1 in the rows, where a developer's own hosts may run. It has the same length, and differs between test runs.</summary>
    public static IPAddress HostAddress { get; } = new([127, Digit(1), Digit(9), Digit(81)]);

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
            sql = sql.Replace(Hex("127.0.0.1:"), Hex($"{HostAddress}:"));
            foreach (var port in new[] { 4711, 4712, 4713 })
            {
                journal._ports.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
                journal._ports[^1].Bind(new IPEndPoint(HostAddress, port));
            }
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

    public void Dispose()
    {
        _ports.ForEach(port => port.Dispose());
        _connection.Dispose();
    }

    private static byte Digit(int place) => (byte)(1 + (Environment.ProcessId / place % 9));

    private static string Hex(string text) => Convert.ToHexStringLower(Encoding.ASCII.GetBytes(text));

    public sealed record Row(string Id, long Sequence, bool IsDeleted, int Serializer, string Manifest, byte[] Message);
}
