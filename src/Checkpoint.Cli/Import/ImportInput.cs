using Checkpoint.Cli.Files;

namespace Checkpoint.Cli.Export;

/// <summary>
/// An export that was checked to its end, ready to be read again. One from a pipe is copied into a temporary file that has no name.
/// </summary>
/// <param name="File">At its beginning.</param>
/// <param name="IsStream">Its path names no regular file, so nothing can be saved beside it.</param>
internal sealed record ImportInput(Stream File, IReadOnlyList<PlannedCheckpoint> Plan, bool IsStream) : IDisposable
{
    private const int StandardInput = 0;

    /// <exception cref="WireFormatException">As <see cref="ExportReader.Records"/>.</exception>
    /// <exception cref="IOException">Or <see cref="UnauthorizedAccessException"/>.</exception>
    public static ImportInput Open(Terminal terminal, string path)
    {
        var descriptor = ResolvedPath.Of(path, dash: StandardInput).Descriptor;
        if (descriptor == StandardInput)
            return Checked(terminal.Input, TemporaryFile());
        var file = FileCalls.Open(path, FileAccess.Read);
        if (descriptor is null && FileStatus.Of(FileCalls.DescriptorOf(file))?.Kind == FileType.Regular)
            return Checked(file, copy: null);
        using (file)
            return Checked(file, TemporaryFile());
    }

    public void Dispose() => File.Dispose();

    private static ImportInput Checked(Stream source, Stream? copy)
    {
        var again = copy ?? source;
        try
        {
            var plan = ImportPlan.Of(source, copy);
            again.Position = 0;
            return new(again, plan, IsStream: copy is not null);
        }
        catch
        {
            again.Dispose();
            throw;
        }
    }

    private static FileStream TemporaryFile()
    {
        var path = Path.GetTempFileName();
        var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.None, 64 * 1024);
        System.IO.File.Delete(path);
        return file;
    }
}
