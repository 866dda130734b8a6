using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;
using Microsoft.Data.Sqlite;
using Microsoft.Win32.SafeHandles;
using SQLitePCL;

namespace Checkpoint.Host.Store;

/// <summary>
/// The rows of a store in a SQLite file that this process has locked. SQLite does not notice a write-ahead log that is cut short or
/// damaged: it opens an earlier commit. So a second file has the number of the last one. That file is written after the commit and never
/// synced, so it may be behind, but never ahead.
/// </summary>
public sealed class StoreFile : IDisposable
{
    public const string Name = "content.db";
    public const string LogName = "content.db-wal";
    public const string LastCommitName = "last-commit";
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>A file that is deleted when the disk is full, so that deletions can still be committed.</summary>
    private const string ReserveName = "reserve";
    private const int ReserveBytes = 4 * 1024 * 1024;

    /// <summary>The most free pages that may stay in a small file.</summary>
    private const int FreePagesMax = 1024;

    /// <summary>The pages that one vacuum step releases. A commit may have to wait for one step.</summary>
    private const int VacuumPages = 256;

    private const string Settings = "PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; PRAGMA secure_delete = OFF; PRAGMA journal_size_limit = 8388608";
    private const string Schema = "PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS content (key INTEGER PRIMARY KEY, value BLOB NOT NULL)";

    private readonly Lock _gate = new();
    private readonly string _directory;
    private readonly SqliteConnection _connection;
    private readonly List<sqlite3_stmt> _statements = [];
    private SafeFileHandle? _lastCommit;

    /// <summary>The database. It is closed last: closing any handle of a file ends the process's locks on it.</summary>
    private SafeFileHandle? _file;
    private sqlite3_stmt? _size;
    private sqlite3_stmt? _put;
    private sqlite3_stmt? _delete;
    private sqlite3_stmt? _freePages;
    private bool _hasReserve;
    private bool _isClosed;

    /// <summary>Creates the file if there is none, unless it is only to be read.</summary>
    /// <exception cref="IOException">It cannot be opened, or another process has it.</exception>
    /// <exception cref="StoreDamagedException">It is not a SQLite file.</exception>
    public StoreFile(string directory, bool isReadOnly = false)
    {
        _directory = directory;
        if (!isReadOnly && !File.Exists(PathOf(Name)))
            Create(Name).Dispose(); // SQLite gives its log the same mode.
        _connection = new(new SqliteConnectionStringBuilder
        {
            DataSource = isReadOnly ? ReadOnlyUri() : PathOf(Name),
            Mode = isReadOnly ? SqliteOpenMode.ReadOnly : SqliteOpenMode.ReadWriteCreate,
            Pooling = false,
        }.ConnectionString);
        try
        {
            _connection.Open();
            KeepLogOnClose(true);
            Execute(Settings);
            Execute("SELECT count(*) FROM sqlite_schema");
        }
        catch (Exception e)
        {
            _connection.Dispose();
            if (e is SqliteException)
                throw new IOException(e.Message, e);
            throw;
        }
    }

    public long Bytes => LengthOf(Name) + LengthOf(LogName);

    /// <summary>A lower bound of the number of commits; 0 if it is unknown.</summary>
    public long LastCommit =>
        File.Exists(PathOf(LastCommitName)) && File.ReadAllBytes(PathOf(LastCommitName)) is { Length: 2 * sizeof(long) } bytes
        && BinaryPrimitives.ReadInt64LittleEndian(bytes) is var number && ~number == BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(sizeof(long)))
            ? number
            : 0;

    /// <summary>Opens a file for writing. If it is new, only its owner may read it.</summary>
    internal static SafeFileHandle CreatePrivate(string path)
    {
        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite,
            UnixCreateMode = Private,
        };
        new FileStream(path, options).Dispose();
        return File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
    }

    public void Read(Action<long, ReadOnlySpan<byte>> take)
    {
        if (!Step(Prepare("SELECT 1 FROM sqlite_schema"), resets: true))
            return;
        if (raw.sqlite3_prepare_v2(_connection.Handle, "SELECT key, value FROM content ORDER BY key", out var rows) != raw.SQLITE_OK)
            throw new StoreDamagedException("it has no table of content");
        using (rows)
            while (Step(rows, resets: false))
                take(raw.sqlite3_column_int64(rows, 0), raw.sqlite3_column_blob(rows, 1));
    }

    public void Commit(long number, Action write)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            try
            {
                Transact(write);
            }
            catch (Exception e) when (e is not StoreDamagedException)
            {
                RollBackAndFreeSpace();
                throw;
            }

            Maintain(number);
        }
    }

    /// <inheritdoc cref="IStoreRows.Shrink"/>
    public bool Shrink()
    {
        lock (_gate)
        {
            try
            {
                if (_isClosed || _freePages is null || !Step(_freePages, resets: true))
                    return false;
                Execute($"PRAGMA incremental_vacuum({VacuumPages})");
                return true;
            }
            catch (IOException)
            {
                RollBackAndFreeSpace(); // If the disk error persists, the next commit fails and reports it.
                return false;
            }
        }
    }

    public void Put(long key, ReadOnlySpan<byte> value)
    {
        raw.sqlite3_bind_int64(_put, 1, key);
        Check(raw.sqlite3_bind_blob(_put, 2, value));
        Step(_put!, resets: true);
    }

    public void Delete(long first, long last)
    {
        raw.sqlite3_bind_int64(_delete, 1, first);
        raw.sqlite3_bind_int64(_delete, 2, last);
        Step(_delete!, resets: true);
    }

    /// <summary>A commit that hangs keeps the file until the process ends.</summary>
    public void Dispose()
    {
        if (!_gate.TryEnter(TimeSpan.FromSeconds(5)))
            return;
        _isClosed = true;
        _statements.ForEach(statement => statement.Dispose());
        _connection.Dispose();
        _lastCommit?.Dispose();
        _file?.Dispose();
        _gate.Exit();
    }

    /// <summary>SQLite would otherwise merge the log into a file that may be damaged, and delete it. On until the first commit.</summary>
    public void KeepLogOnClose(bool isOn) =>
        raw.sqlite3_db_config(_connection.Handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, isOn ? 1 : 0, out _);

    /// <summary>
    /// SQLite's locks need write access, so this takes none. SQLite would create a missing log, and delete that of an empty file, unless
    /// it is told that the file is immutable.
    /// </summary>
    private string ReadOnlyUri()
    {
        var path = string.Join('/', Path.GetFullPath(PathOf(Name)).Split('/').Select(Uri.EscapeDataString));
        return $"file:{path}?{(LengthOf(LogName) > 0 && LengthOf(Name) > 0 ? "vfs=unix-none" : "immutable=1")}";
    }

    private void Transact(Action write)
    {
        if (_freePages is null)
        {
            Execute(Schema);
            _put = Prepare("INSERT INTO content VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value");
            _delete = Prepare("DELETE FROM content WHERE key BETWEEN ? AND ?");
            _file ??= File.OpenHandle(PathOf(Name), FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            _size = Prepare("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size");
            _freePages = Prepare("SELECT 1 FROM pragma_freelist_count, pragma_page_count WHERE freelist_count > max(" + FreePagesMax + ", page_count / 16)");
        }

        Execute("BEGIN");
        write();
        MakeRoom(_file!);
        Execute("COMMIT");
        KeepLogOnClose(false);
    }

    /// <summary>
    /// A commit that fits into the log but not into the database could never be merged, and the log would keep the disk full.
    /// </summary>
    private void MakeRoom(SafeFileHandle file)
    {
        Step(_size!, resets: false);
        var (needed, length) = (raw.sqlite3_column_int64(_size, 0), RandomAccess.GetLength(file));
        raw.sqlite3_reset(_size);
        var error = needed > length ? Libc.posix_fallocate(file, length, needed - length) : 0;
        if (error == 0)
            return;
        RandomAccess.SetLength(file, length);
        throw new IOException(error == Errno.NoSpace ? "database or disk is full" : Marshal.GetPInvokeErrorMessage(error));
    }

    /// <summary>
    /// Rolls back and frees disk space after a failure. A checkpointed log is reused from its start, which needs no new space.
    /// </summary>
    private void RollBackAndFreeSpace()
    {
        if (raw.sqlite3_get_autocommit(_connection.Handle) == 0)
            raw.sqlite3_exec(_connection.Handle, "ROLLBACK");
        _hasReserve = false;
        if (File.Exists(PathOf(ReserveName)))
            File.Delete(PathOf(ReserveName));
        raw.sqlite3_exec(_connection.Handle, "PRAGMA wal_checkpoint(TRUNCATE)");
    }

    /// <summary>
    /// Maintenance after a commit. A failure here does not affect the commit, and each step is tried again after the next one.
    /// </summary>
    private void Maintain(long number)
    {
        Span<byte> bytes = stackalloc byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[sizeof(long)..], ~number);
        try
        {
            RandomAccess.Write(_lastCommit ??= Create(LastCommitName), bytes, 0);
            if (!_hasReserve && new DriveInfo(_directory).AvailableFreeSpace > 4 * ReserveBytes)
            {
                using var reserve = Create(ReserveName);
                if (RandomAccess.GetLength(reserve) < ReserveBytes)
                    RandomAccess.Write(reserve, new byte[ReserveBytes], 0);
                _hasReserve = true;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StoreDamagedException)
        {
            RollBackAndFreeSpace(); // If the disk error persists, the next commit fails and reports it.
        }
    }

    private SafeFileHandle Create(string name) => CreatePrivate(PathOf(name));

    private string PathOf(string name) => Path.Combine(_directory, name);

    private long LengthOf(string name) => new FileInfo(PathOf(name)) is { Exists: true } file ? file.Length : 0;

    private void Execute(string sql) => Check(raw.sqlite3_exec(_connection.Handle, sql));

    private sqlite3_stmt Prepare(string sql)
    {
        Check(raw.sqlite3_prepare_v2(_connection.Handle, sql, out var statement));
        _statements.Add(statement);
        return statement;
    }

    /// <returns>True if it gave a row.</returns>
    private bool Step(sqlite3_stmt statement, bool resets)
    {
        var code = raw.sqlite3_step(statement);
        if (resets)
            raw.sqlite3_reset(statement);
        Check(code);
        return code == raw.SQLITE_ROW;
    }

    private void Check(int code)
    {
        if (code is raw.SQLITE_OK or raw.SQLITE_ROW or raw.SQLITE_DONE)
            return;
        var text = raw.sqlite3_errmsg(_connection.Handle).utf8_to_string();

        // SQLite reports a page that is missing from a truncated file as corrupt, unless it belongs to a large row.
        if (raw.sqlite3_extended_errcode(_connection.Handle) == raw.SQLITE_IOERR_SHORT_READ)
            throw new StoreDamagedException($"{Name} is truncated");
        throw (code & 0xff) switch
        {
            raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB or raw.SQLITE_ERROR => new StoreDamagedException(text),
            raw.SQLITE_BUSY or raw.SQLITE_LOCKED => new IOException("another process has it open: is its host running?"),
            _ => new IOException(text),
        };
    }
}
