using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Writes the store of a stopped host into an export file. <c>checkpointd</c> reads and checks the store, and streams its content through a
/// pipe.
/// </summary>
internal sealed class StoreExporter(ExportWriter file, NamePatterns patterns, ExportReport report, TextWriter warnings)
{
    private bool _isWanted;

    /// <exception cref="CliFailure">The store cannot be read.</exception>
    public async Task RunAsync(string program, string directory, CancellationToken cancel)
    {
        using var host = Start(program, directory);
        try
        {
            var errors = host.StandardError.ReadToEndAsync(cancel);
            var isWhole = await CopyAsync(new BufferedStream(host.StandardOutput.BaseStream, 256 * 1024), cancel);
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
        var head = new byte[sizeof(uint)];
        while (await dump.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, cancel) is > 0 and var read)
        {
            if (read < head.Length || BinaryPrimitives.ReadUInt32LittleEndian(head) is not (> 0 and <= ExportFormat.RecordMaxBytes and var length))
                throw new CliFailure(ExitCode.LocalFile, "checkpointd sent no valid dump of the store", "is it of this release?");
            var record = new byte[length];
            if (await dump.ReadAtLeastAsync(record, record.Length, throwOnEndOfStream: false, cancel) < length)
                return false;
            Take(new WireReader(record));
        }

        return true;
    }

    private void Take(WireReader record)
    {
        var kind = (StoreDumpRecord)record.U8();
        if (kind == StoreDumpRecord.Checkpoint)
        {
            var name = record.Name();
            report.Existing.Add(name);
            _isWanted = patterns.Match(name);
            if (!_isWanted)
                return;
            file.Checkpoint(name, record.Attributes(), record.I64());
            report.Checkpoints.Add(new(name, 0, 0, 0, 0, IsOneMoment: true, record.I64()));
        }
        else if (_isWanted)
        {
            var checkpoint = report.Checkpoints[^1];
            report.Checkpoints[^1] = kind switch
            {
                StoreDumpRecord.Corrupted => checkpoint with { Corrupted = checkpoint.Corrupted + 1 },
                StoreDumpRecord.Ephemeral => checkpoint with { Ephemeral = checkpoint.Ephemeral + 1 },
                _ => checkpoint with { Sections = checkpoint.Sections + 1, Bytes = checkpoint.Bytes + WriteSection(record) },
            };
        }
    }

    private int WriteSection(WireReader record)
    {
        var (id, expirationTime, data) = (record.Section(), record.I64(), record.Raw(record.Remaining));
        file.Section(id, expirationTime, data.Span);
        return data.Length;
    }
}
