using System.CommandLine;
using Checkpoint.Cli.Arguments;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Puts bytes into a section, creating what is not there.</summary>
public static class PutCommand
{
    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var section = Values.Sections("The section; \"\" is the default section", ArgumentArity.ExactlyOne);
        var value = new Argument<string?>("TEXT") { Description = "The content, as UTF-8 without a newline", Arity = ArgumentArity.ZeroOrOne };
        var file = new Option<string?>("--file") { Description = "Take the bytes from a file; - is standard input", HelpName = "FILE" };
        var text = new Option<string?>("--text") { Description = "The same as TEXT, also for a text that begins with -" };
        var expires = Values.Duration("--expires", "For a new section: its lifetime", AisTime.End);
        var creation = new CreationOptions();
        var command = new Command("put", "Write a section; create the checkpoint and the section if needed")
        {
            name, section, value, file, text, expires,
        };
        creation.AddTo(command);
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            var data = await PutData.ReadAsync(invocation, parsed.GetValue(file), TextOf(parsed.GetValue(value), parsed.GetValue(text)), cancel);
            var attributes = creation.Of(parsed, data.Length);
            var put = new Put(
                invocation, parsed.GetRequiredValue(name), parsed.GetRequiredValue(section)[0], data, expires.Of(parsed), attributes)
            {
                HasExpires = UnusedOptions.IsGiven(parsed, expires),
                Unused = creation.AreGiven(parsed) ? existing => creation.Unused(parsed, attributes, existing) : null,
            };
            await put.RunAsync(cancel);
        });
        return command;
    }

    /// <summary>A mistyped option must not become the content.</summary>
    private static string? TextOf(string? argument, string? option) => (argument, option) switch
    {
        (['-'] or ['-', not (>= '0' and <= '9'), ..], _) => throw new CliFailure(
            ExitCode.Usage, $"put has no option {argument}", "use --text for a text that begins with -, and --file - for standard input"),
        (not null, not null) => throw new CliFailure(ExitCode.Usage, "put got two texts", "put a text with spaces in quotes"),
        _ => argument ?? option,
    };

    private sealed class Put(
        Invocation invocation, CheckpointName name, SectionId section, ReadOnlyMemory<byte> data, long lifetime, CreationAttributes attributes)
    {
        private bool _checkpointCreated;
        private bool _sectionCreated;

        public bool HasExpires { get; init; }

        /// <summary>The warnings for a checkpoint that exists; null if no option of a creation was given.</summary>
        public Func<SessionProtocol.CheckpointDetail, IEnumerable<string>>? Unused { get; init; }

        public async Task RunAsync(CancellationToken cancel)
        {
            await using var link = await invocation.ConnectAsync(cancel);
            var opened = await OpenAsync(link, cancel);
            await WriteAsync(link, opened, cancel);
            await link.CloseAsync(opened, cancel);
            FailureReport.Warn(invocation.Terminal, await WarningsAsync(link, cancel), invocation.Json);
            if (invocation.Json)
                JsonOutput.Document(invocation.Terminal, ToJson(), CommandShapes.Default.PutJson);
            else
                invocation.Terminal.Out.WriteLine(Sentence());
        }

        private async Task<List<string>> WarningsAsync(HostLink link, CancellationToken cancel)
        {
            List<string> warnings = [];
            if (!_checkpointCreated && Unused is not null)
            {
                var existing = await TryShowAsync(link, cancel);
                warnings.AddRange(existing is null ? ["the options for a new checkpoint have no effect, because it exists"] : Unused(existing));
            }

            if (!_sectionCreated && HasExpires)
                warnings.Add(section.IsDefault
                    ? "--expires has no effect, because the default section never expires"
                    : "--expires has no effect, because the section exists. For a new lifetime, run this before the put: "
                        + $"checkpoint delete {EscapedText.Quoted(name.ToString())} {EscapedText.Quoted(section.ToString())}");
            return warnings;
        }

        /// <summary>The write has succeeded, so a failure here must not fail the command.</summary>
        private async Task<SessionProtocol.CheckpointDetail?> TryShowAsync(HostLink link, CancellationToken cancel)
        {
            try
            {
                return await link.TryAskAsync<SessionProtocol.CheckpointDetail>(new SessionProtocol.ShowCheckpoint(name), cancel);
            }
            catch (CliFailure closed) when (closed.ExitCode == ExitCode.Unreachable)
            {
                return null;
            }
        }

        private async Task<ICheckpoint> OpenAsync(HostLink link, CancellationToken cancel)
        {
            if (await link.CallAsync(client => client.TryOpenAsync(name, OpenFlags.Write, cancel), cancel) is { } existing)
                return existing;
            try
            {
                var created = await link.CallAsync(client => client.OpenExactlyAsync(name, attributes, OpenFlags.Write, cancel), cancel);
                _checkpointCreated = true;
                return created;
            }
            catch (CheckpointException other) when (other.Status == AisStatus.Exist)
            {
                // Somebody created it in between, with other attributes: then those stand.
                return await link.CallAsync(client => client.OpenAsync(name, OpenFlags.Write, cancel: cancel), cancel);
            }
        }

        private async Task WriteAsync(HostLink link, ICheckpoint opened, CancellationToken cancel)
        {
            try
            {
                await OverwriteAsync();
            }
            catch (CheckpointException missing) when (missing.Status == AisStatus.NotExist)
            {
                if (section.IsDefault)
                    throw CliFailure.Refused(missing.Status, missing.Reason, "a default section is only in a checkpoint made with --max-sections 1");
                try
                {
                    await link.CallAsync(_ => opened.CreateSectionAsync(section, data, ExpirationTime(), cancel), cancel);
                    _sectionCreated = true;
                }
                catch (CheckpointException other) when (other.Status == AisStatus.Exist)
                {
                    await OverwriteAsync(); // Somebody created it in between.
                }
            }

            Task OverwriteAsync() => link.CallAsync(_ => opened.OverwriteAsync(section, data, cancel), cancel);
        }

        /// <summary>A lifetime that goes past the end of SaTimeT is one without end.</summary>
        private DateTimeOffset? ExpirationTime()
        {
            var now = AisTime.Now(invocation.Terminal.Clock);
            return lifetime >= AisTime.End - now ? null : AisTime.ToUtc(now + lifetime);
        }

        private PutJson ToJson() => new(name.ToString(), SectionsView.IdText(section), data.Length, _checkpointCreated, _sectionCreated);

        private string Sentence()
        {
            var did = _sectionCreated ? "created" : "overwritten";
            var created = _checkpointCreated
                ? $"; checkpoint created ({KindText.Of(attributes.Flags)}, kept {DurationText.Of(attributes.RetentionDuration)} after its last close)"
                : "";
            return $"section {section} {did}, {data.Length} bytes{created}";
        }
    }
}

internal sealed record PutJson(string SafCkpt, string Id, int Size, bool CheckpointCreated, bool SectionCreated);
