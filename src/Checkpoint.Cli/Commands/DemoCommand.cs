using System.CommandLine;
using System.Security.Cryptography;
using Checkpoint.Cli.Hosts;
using Checkpoint.Cli.Mirrors;
using Checkpoint.Cli.Output;
using Checkpoint.Demonstration;
using WordCount;

namespace Checkpoint.Cli.Commands;

/// <summary>The failover demonstration of <c>run.sh</c>, in a temporary directory.</summary>
public static class DemoCommand
{
    private const int KillsMax = 100;

    /// <summary>A larger file is written in pieces of 64 KiB instead of lines.</summary>
    private const int LinesMaxBytes = 1_000_000;

    public static Command Build(CommandTree tree)
    {
        var file = new Argument<string?>("FILE") { Description = "The text to count [default: the Apache License]", Arity = ArgumentArity.ZeroOrOne };
        var kills = Values.Count("--kills", $"How often the worker and its host are killed, at most {KillsMax}", 1);
        var mirror = new Option<bool>("--mirror") { Description = "Show the loss of a site instead: kill its hosts under writes, and promote its mirror" };
        var program = HostProgram.Option();
        var command = new Command("demo", "Show a failover: count words on three hosts, kill the worker and its host, and check the result")
        {
            file, kills, mirror, program,
        };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            if (kills.Of(parsed) > KillsMax)
                throw new CliFailure(ExitCode.Usage, $"--kills {kills.Of(parsed)}: at most {KillsMax}");
            (tree.EndsInItsOwnTime, tree.IsInterruptedByHangup) = (true, true);
            var host = parsed.GetValue(program) ?? HostProgram.Find(invocation.Terminal, prefersOwn: true);
            if (parsed.GetValue(mirror))
            {
                if (parsed.GetValue(file) is not null)
                    throw new CliFailure(ExitCode.Usage, "--mirror counts no words, so it takes no FILE");
                await new MirrorDemo(invocation, host).RunAsync(cancel);
                return;
            }

            var text = await ReadAsync(parsed.GetValue(file), cancel);
            var directory = Directory.CreateTempSubdirectory("checkpoint-").FullName;
            var copy = Path.Combine(directory, "text");
            await File.WriteAllBytesAsync(copy, text, CancellationToken.None);
            var (name, piece) = text.Length < LinesMaxBytes ? ("line", PieceKind.Line) : ("64k", PieceKind.Lines64K);
            await RunAsync(invocation, new(copy, name, piece, kills.Of(parsed), RandomNumberGenerator.GetInt32(1_000_000), directory, host, null, null, KeepHosts: false), cancel);
        });
        return command;
    }

    /// <summary>The workers get a copy, so the file may be a pipe, or change meanwhile.</summary>
    private static async Task<ReadOnlyMemory<byte>> ReadAsync(string? file, CancellationToken cancel)
    {
        try
        {
            return await Task.Run(Read, cancel).WaitAsync(cancel);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliFailure(ExitCode.LocalFile, $"{file} cannot be read: {fault.Message}");
        }

        ReadOnlyMemory<byte> Read()
        {
            using var source = file is null ? typeof(DemoCommand).Assembly.GetManifestResourceStream("LICENSE")! : File.OpenRead(file);
            var text = GC.AllocateUninitializedArray<byte>(Recount.FileMaxBytes + 1);
            var length = source.ReadAtLeast(text, text.Length, throwOnEndOfStream: false);
            return length < text.Length ? text.AsMemory(0, length) : throw new IOException($"it has more than {Recount.FileMaxBytes >> 20} MiB");
        }
    }

    private static async Task RunAsync(Invocation invocation, DemonstrationOptions options, CancellationToken cancel)
    {
        var terminal = invocation.Terminal;
        var run = new FailoverRun(options, terminal.Clock, invocation.Json ? terminal.Error : terminal.Out);
        var keepsLogs = false;
        try
        {
            await run.RunAsync(cancel);
            var (saved, expected) = (await Recount.OfCheckpointAsync(run.Hosts.Running[0].Launch.Socket, cancel), Recount.OfFile(options.File));
            if (saved.Keys.Union(expected.Keys).Count(word => saved.GetValueOrDefault(word) != expected.GetValueOrDefault(word)) is > 0 and var wrong)
                throw new InvalidOperationException($"counts differ for {wrong} words");
            Report(invocation, saved.Count, saved.Values.Sum());
        }
        catch (InvalidOperationException failure)
        {
            keepsLogs = true;
            throw new CliFailure(ExitCode.Refused, failure.Message, $"the logs are in {options.Directory}");
        }
        finally
        {
            await run.Hosts.KillAllAsync();
            if (!keepsLogs)
                Directory.Delete(options.Directory, recursive: true);
        }
    }

    private static void Report(Invocation invocation, int different, long all)
    {
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, new(different, all), CommandShapes.Default.DemoJson);
        else
            invocation.Terminal.Out.WriteLine($"counts match: {different} different words, {all} in all");
    }
}

internal sealed record DemoJson(int DifferentWords, long Words);
