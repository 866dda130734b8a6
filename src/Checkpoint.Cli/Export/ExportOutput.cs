using System.IO.Compression;
using Checkpoint.Cli.Files;
using Checkpoint.Cli.Streams;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Where an export goes. A regular file is replaced atomically, behind any symbolic links, and gzipped if its name ends in .gz.
/// Descriptors, FIFOs and character devices are written to as they are. All members throw <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/>.
/// </summary>
internal sealed class ExportOutput : IDisposable
{
    private const int StandardOutput = 1;
    private const int StandardError = 2;

    private readonly FileStream? _opened;
    private readonly AtomicFile? _file;
    private readonly Stream? _packed;
    private readonly string _target;
    private readonly bool _replaces;

    /// <summary>Waits for the reader of a FIFO.</summary>
    /// <exception cref="CliFailure">The file exists and may not be replaced, or cannot take binary data.</exception>
    public ExportOutput(Terminal terminal, string path, bool replaces, CancellationToken cancel)
    {
        (_target, var descriptor) = ResolvedPath.Of(path, dash: StandardOutput);
        _replaces = replaces;
        if (descriptor is { } number)
        {
            Stream = StreamOf(terminal, number);
            IsStandardOutput = number == StandardOutput || IsSameAsStandardOutput(number);
            return;
        }

        var kind = FileCalls.StatusOf(path)?.Kind; // By the path as given, so that the kernel's rules for following links apply.
        if (kind is FileType.Directory or FileType.BlockDevice or FileType.Socket)
            throw new IOException("it is not a file, FIFO or character device");
        if (kind is not (null or FileType.Fifo) && !replaces)
            throw new CliFailure(ExitCode.LocalFile, $"{path} exists", "name another file, or add --replace");
        if (kind is null or FileType.Regular)
        {
            _file = new AtomicFile(_target, AtomicFile.OwnerOnly, cancel);
            _packed = path.EndsWith(".gz", StringComparison.OrdinalIgnoreCase) ? new GZipStream(_file.Stream, CompressionLevel.Fastest, leaveOpen: true) : null;
            Stream = _packed ?? _file.Stream;
            return;
        }

        _opened = FileCalls.Open(path, FileAccess.Write);
        Stream = new DescriptorStream(FileCalls.DescriptorOf(_opened));
        IsStandardOutput = IsSameAsStandardOutput(FileCalls.DescriptorOf(_opened));
    }

    public Stream Stream { get; }

    /// <summary>Then nothing else may be written there.</summary>
    public bool IsStandardOutput { get; }

    /// <summary>
    /// The file that <see cref="Commit"/> would replace and the one that would take its place; null when nothing is replaced.
    /// </summary>
    public (string Old, string New)? Replacement => _file is not null && _replaces && File.Exists(_target) ? (_target, _file.PartialPath) : null;

    /// <summary>Nothing more is written: the new file can be read to its end.</summary>
    public void Finish()
    {
        _packed?.Dispose();
        _file?.Stream.Flush();
    }

    /// <summary>Returns when everything is on the disk, under its name.</summary>
    /// <param name="notes">Gets what the user should know about the replaced file.</param>
    public void Commit(List<string> notes)
    {
        if (_file is null)
        {
            (Stream as DescriptorStream)?.Sync();
            return;
        }

        if (_replaces && FileCalls.StatusOf(_target) is { } old)
        {
            if (!_file.TryKeepAccess(old))
                notes.Add($"{_target} could not keep its owner and group: it is now for this user alone");
            if (old.Links > 1)
                notes.Add($"{_target} had {old.Links - 1} other hard links: they keep the old content");
        }

        _file.Commit(_replaces);
    }

    public void Dispose()
    {
        _file?.Dispose();
        _opened?.Dispose();
    }

    private static bool IsSameAsStandardOutput(int descriptor) =>
        FileStatus.Of(descriptor)?.IsSameFile(FileStatus.Of(StandardOutput)) == true;

    private static Stream StreamOf(Terminal terminal, int descriptor) => descriptor switch
    {
        StandardOutput when terminal.OutputIsTerminal =>
            throw new CliFailure(ExitCode.Usage, "an export is binary, and standard output is a terminal", "name a file, or redirect the output"),
        StandardOutput => terminal.Output,
        StandardError => throw new CliFailure(ExitCode.Usage, "standard error carries the messages, so it cannot carry the export", "name a file, or - for standard output"),
        _ => Descriptor.IsInherited(descriptor) ? new DescriptorStream(descriptor) : throw new IOException($"descriptor {descriptor} is not open"),
    };
}
