using System.ComponentModel;
using System.Diagnostics;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Writes the store of a stopped host into an export file. <c>checkpointd</c> reads and checks the store, and streams its content through a
/// pipe.
/// </summary>
internal sealed class StoreExporter(ExportWriter file, NamePatterns patterns, ExportReport report, TextWriter warnings)
{
    /// <exception cref="CliFailure">The store cannot be read.</exception>
    public async Task RunAsync(string program, string directory, CancellationToken cancel)
    {
        using var host = Start(program, directory);
        try
        {
            var errors = host.StandardError.ReadToEndAsync(cancel);
            var isWhole = await CopyAsync(host.StandardOutput.BaseStream, cancel);
            await host.WaitForExitAsync(cancel);
            if (host.ExitCode != 0 || !isWhole)
                throw new CliFailure(
                    ExitCode.LocalFile,
                    (await errors).Trim() is { Length: > 0 } said ? said : $"{program} ended with {host.ExitCode}",
                    "name the store of a stopped host, or a copy of one, that you may read");
            if ((await errors).Trim() is { Length: > 0 } warning)
                warnings.WriteLine($"checkpoint: warning: {warning}");
        }
        finally
        {
            host.Kill();
        }
    }

    private static Process Start(string program, string directory)
    {
        try
        {
            return Process.Start(Launcher.DotNetProgram.StartInfo(program, ["--dump-store", directory]))!;
        }
        catch (Win32Exception fault)
        {
            throw new CliFailure(ExitCode.LocalFile, $"{program} cannot be run: {fault.Message}");
        }
    }

    /// <returns>False if the stream ends within a record.</returns>
    private async Task<bool> CopyAsync(Stream dump, CancellationToken cancel)
    {
        var copy = new DumpCopy(file, name =>
        {
            report.Existing.Add(name);
            return patterns.Match(name);
        });
        var chunk = new byte[256 * 1024];
        while (await dump.ReadAsync(chunk, cancel) is > 0 and var read)
            copy.Add(chunk.AsMemory(0, read));
        report.Checkpoints.AddRange(copy.Checkpoints);
        return copy.IsBetweenRecords;
    }
}
