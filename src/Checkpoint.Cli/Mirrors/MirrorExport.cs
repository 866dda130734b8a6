using System.IO.Pipelines;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;

namespace Checkpoint.Cli.Mirrors;

/// <summary>Reads a mirror's copy as an export, without a file: a promotion must not fail for a full disk.</summary>
internal sealed class MirrorExport(Invocation invocation, HostLink mirror, NamePatterns names)
{
    private const int BufferBytes = 4 << 20;

    /// <summary>The sections that the last export has left out, because their content is lost.</summary>
    public int Corrupted { get; private set; }

    public async Task ReadAsync(Func<Stream, Task> read, CancellationToken cancel)
    {
        var pipe = new Pipe(new(pauseWriterThreshold: BufferBytes, resumeWriterThreshold: BufferBytes / 2, minimumSegmentSize: 64 << 10));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var writing = Task.Run(() => WriteAsync(pipe.Writer, stop.Token), CancellationToken.None);
        try
        {
            await using var stream = pipe.Reader.AsStream();
            await read(stream);
        }
        finally
        {
            await stop.CancelAsync();
            await writing;
        }
    }

    private async Task WriteAsync(PipeWriter pipe, CancellationToken cancel)
    {
        try
        {
            using var writer = new ExportWriter(pipe.AsStream());
            var exporter = new SnapshotExporter(invocation, mirror, writer);
            Corrupted = 0;
            foreach (var row in (await mirror.ListCurrentAsync(cancel)).Where(row => names.Match(row.Name)))
            {
                var written = await exporter.RunAsync(row, cancel);
                Corrupted += written!.Corrupted; // A promoted mirror deletes nothing.
            }

            writer.Finish();
            await pipe.CompleteAsync();
        }
        catch (Exception e)
        {
            await pipe.CompleteAsync(e); // The reader throws it.
        }
    }
}
