using System.Globalization;
using Checkpoint.Actors.Store;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Host.Store;

/// <summary>The files of the redo log in a store's directory.</summary>
internal sealed class RedoFiles(string directory) : IRedoFiles, IDisposable
{
    private const string Prefix = "redo-";

    /// <summary>A start has to apply all of the log.</summary>
    private const long BytesMax = 4L << 30;

    /// <summary>The log is deleted only after a commit, so it must leave this many times its size for that commit.</summary>
    private const int FreeFactor = 3;

    private const int BytesBetweenChecks = 1 << 20;

    private volatile OpenFile? _open;
    private volatile bool _isClosed;

    public IEnumerable<string> Paths => List().Select(PathOf);

    public IReadOnlyList<long> List() =>
    [
        .. Directory.GetFiles(directory, $"{Prefix}*")
            .Select(path => Path.GetFileName(path)[Prefix.Length..])
            .Select(text => long.TryParse(text, NumberStyles.None, null, out var number) ? number : -1)
            .Where(number => number >= 0)
            .Order(),
    ];

    public Stream Read(long number) =>
        new FileStream(PathOf(number), FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 1 << 20);

    public void Append(long number, ReadOnlySpan<byte> bytes)
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        if (_open is not { } file || file.Number != number)
        {
            _open?.Handle.Dispose();
            _open = file = new(number, StoreFile.CreatePrivate(PathOf(number)));
        }

        if (file.Length + bytes.Length > file.CheckedUpTo)
        {
            RequireRoom(bytes.Length);
            file.CheckedUpTo = file.Length + BytesBetweenChecks;
        }

        RandomAccess.Write(file.Handle, bytes, file.Length);
        file.Length += bytes.Length;
    }

    public void DeleteBefore(long number)
    {
        // An open file would keep its room on the disk.
        if (_open is { } file && file.Number < number)
            file.Handle.Dispose();
        foreach (var old in List().Where(found => found < number))
            File.Delete(PathOf(old));
    }

    public void Dispose()
    {
        _isClosed = true;
        _open?.Handle.Dispose();
    }

    private string PathOf(long number) => Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number}"));

    private void RequireRoom(int more)
    {
        var bytes = more + Paths.Sum(path => new FileInfo(path) is { Exists: true } file ? file.Length : 0);
        if (bytes > BytesMax)
            throw new IOException("the disk is too slow for these writes");
        if (bytes * FreeFactor > new DriveInfo(directory).AvailableFreeSpace)
            throw new IOException("the disk is nearly full");
    }

    private sealed class OpenFile(long number, SafeFileHandle handle)
    {
        public long Number => number;

        public SafeFileHandle Handle => handle;

        public long Length { get; set; }

        public long CheckedUpTo { get; set; }
    }
}
