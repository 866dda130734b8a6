using System.CommandLine;
using Checkpoint.Cli.Arguments;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Migration;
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
        var expires = Values.Duration("--expires", "The section's lifetime from now; without it, it keeps its own", AisTime.End);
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
                Retention = creation.NamedRetention(parsed),
                Unused = existing => creation.Unused(parsed, attributes, existing),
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
        private const string DefaultSectionAdvice = "a default section is only in a checkpoint made with --max-sections 1";

        private bool _checkpointCreated;
        private bool _sectionCreated;

        /// <summary>Null if the section never expires.</summary>
        private HostClock? _hostClock;

        private string ActiveReplicaAdvice => _checkpointCreated
            ? "only a program can set the active replica: leave out --collocated, or let the program create the checkpoint"
            : "start the program that sets the active replica; 'checkpoint show NAME' shows the replicas";

        public bool HasExpires { get; init; }

        /// <summary>Nanoseconds; null if the command names none.</summary>
        public long? Retention { get; init; }

        /// <summary>The warnings for a checkpoint that exists.</summary>
        public required Func<SessionProtocol.CheckpointDetail, IEnumerable<string>> Unused { get; init; }

        public async Task RunAsync(CancellationToken cancel)
        {
            if (section.IsDefault && lifetime != AisTime.End)
                throw new CliFailure(ExitCode.Usage, "the default section never expires", "leave out --expires, or name a section");
            await using var link = await invocation.ConnectAsync(cancel);
            if (lifetime != AisTime.End)
                _hostClock = await HostClock.ReadAsync(link, invocation.Terminal.Clock, cancel);
            var opened = await OpenAsync(link, cancel);
            var warnings = _checkpointCreated ? [] : await MeetExistingAsync(link, opened, cancel);
            try
            {
                await (HasExpires && !section.IsDefault ? SetAsync(link, opened, cancel) : WriteAsync(link, opened, cancel));
            }
            catch (CheckpointException refused) when (refused.Status != AisStatus.Timeout)
            {
                if (_checkpointCreated)
                    await UndoCreationAsync(link, opened, cancel);
                var kind = opened.Attributes.Flags;
                if (refused.Status == AisStatus.NotExist && kind.IsCollocated() && !kind.IsSynchronous())
                    throw CliFailure.Refused(refused.Status, refused.Reason, ActiveReplicaAdvice);
                throw;
            }

            await link.CloseAsync(opened, cancel);
            FailureReport.Warn(invocation.Terminal, warnings, invocation.Json);
            if (invocation.Json)
                JsonOutput.Document(invocation.Terminal, ToJson(), CommandShapes.Default.PutJson);
            else
                invocation.Terminal.Out.WriteLine(Sentence());
        }

        /// <summary>Raises the retention before the write, so that a failure leaves no data with less than was asked for.</summary>
        /// <returns>The warnings about options that have no effect.</returns>
        private async Task<List<string>> MeetExistingAsync(HostLink link, ICheckpoint opened, CancellationToken cancel)
        {
            var existing = await link.CallAsync(client => client.ShowAsync(name, cancel), cancel);
            if (!RetentionRaise.IsDue(existing.RetentionDuration, Retention))
                return [.. Unused(existing)];
            var raising = await link.CallAsync(client => RetentionRaise.OpenAsync(client, opened, cancel), cancel);
            await link.CallAsync(client => client.SetRetentionAsync(raising, attributes.RetentionDuration, cancel), cancel);
            await link.CloseAsync(raising, cancel);
            var change = $"from {DurationText.Of(existing.RetentionDuration)} to {DurationText.Of(attributes.RetentionDuration)}";
            var why = Retention is null ? ", because one hour was the default of 0.9" : "";
            var note = $"raised the retention of {name} {change}{why}";
            if (invocation.Json)
                return [note, .. Unused(existing)];
            invocation.Terminal.Error.WriteLine($"checkpoint: note: {note}");
            return [.. Unused(existing)];
        }

        /// <summary>An empty checkpoint would defeat the next put, whose options apply only to a new one.</summary>
        private async Task UndoCreationAsync(HostLink link, ICheckpoint opened, CancellationToken cancel)
        {
            try
            {
                // Another command or a program may have created it at the same moment, and then it is not ours to delete.
                var present = await link.CallAsync(client => client.ShowAsync(name, cancel), cancel);
                var isEmpty = present.UsedSize == 0 && present.NumSections <= (attributes.HasDefaultSection ? 1 : 0);
                if (present.Incarnation == opened.Incarnation && present.NumOpeners == 1 && isEmpty)
                    await link.CallAsync(client => client.UnlinkAsync(name, cancel), cancel);

                // The end of the process would close it too, but only after the next command may have listed it.
                await link.CloseAsync(opened, cancel);
            }
            catch (Exception fault) when (fault is CheckpointException or CliFailure)
            {
                invocation.Terminal.Error.WriteLine($"checkpoint: note: {name} may be left empty: 'checkpoint show' tells");
            }
        }

        /// <summary>The host would refuse these too, but only after the creation, and with advice for a checkpoint that exists.</summary>
        private void RequireFit()
        {
            if (section.IsDefault != attributes.HasDefaultSection)
                throw section.IsDefault
                    ? CliFailure.Refused(AisStatus.NotExist, $"no checkpoint {name}", DefaultSectionAdvice)
                    : Invalid("with --max-sections 1 a checkpoint has only the default section", "name the section \"\", or allow more");
            if ((ulong)data.Length > attributes.MaxSectionSize)
                throw Invalid($"{data.Length} bytes are above max-section-size {attributes.MaxSectionSize}", "raise --max-section-size");
            if ((ulong)section.Length > attributes.MaxSectionIdSize)
                throw Invalid(
                    $"a section id of {section.Length} bytes is above max-section-id-size {attributes.MaxSectionIdSize}",
                    $"add --max-section-id-size {section.Length}");

            static CliFailure Invalid(string reason, string advice) =>
                CliFailure.Refused(AisStatus.InvalidParam, $"{reason}; nothing was created", advice);
        }

        private async Task<ICheckpoint> OpenAsync(HostLink link, CancellationToken cancel)
        {
            try
            {
                return await link.VisitAsync(name, OpenFlags.Write, cancel);
            }
            catch (CheckpointException missing) when (missing.Status == AisStatus.NotExist)
            {
                RequireFit();
            }

            try
            {
                var created = await link.CallAsync(client => client.OpenExactlyAsync(name, attributes, OpenFlags.Write, cancel), cancel);
                _checkpointCreated = true;
                return created;
            }
            catch (CheckpointException other) when (other.Status == AisStatus.Exist)
            {
                // Somebody created it in between, with other attributes: then those stand.
                return await link.VisitAsync(name, OpenFlags.Write, cancel);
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
                if (section.IsDefault && opened.Attributes.MaxSections == 1)
                    throw; // It has that section, but no active replica.
                if (section.IsDefault)
                    throw CliFailure.Refused(missing.Status, missing.Reason, DefaultSectionAdvice);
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

        /// <summary>Content and lifetime change in one update, so the old lifetime cannot end the new content.</summary>
        private async Task SetAsync(HostLink link, ICheckpoint opened, CancellationToken cancel)
        {
            try
            {
                await link.CallAsync(_ => opened.CreateSectionAsync(section, data, ExpirationTime(), cancel), cancel);
                _sectionCreated = true;
            }
            catch (CheckpointException exists) when (exists.Status is AisStatus.Exist or AisStatus.NoSpace or AisStatus.NoMemory)
            {
                // A checkpoint or a host that has no room for another section may still have this one.
                await link.CallAsync(_ => opened.SetAsync(section, data, ExpirationTime(), cancel: cancel), cancel);
            }
        }

        /// <summary>A lifetime that goes past the end of SaTimeT is one without end.</summary>
        private DateTimeOffset? ExpirationTime()
        {
            if (_hostClock is null)
                return null;
            var now = AisTime.Now(_hostClock);
            return lifetime >= AisTime.End - now ? null : AisTime.ToUtc(now + lifetime);
        }

        private PutJson ToJson() => new(name.ToString(), SectionsView.IdText(section), data.Length, _checkpointCreated, _sectionCreated);

        private string Sentence()
        {
            var did = _sectionCreated ? "created" : "overwritten";
            var kept = attributes.RetentionDuration == AisTime.End
                ? "until it is unlinked"
                : $"{DurationText.Of(attributes.RetentionDuration)} after its last close";
            var created = _checkpointCreated ? $"; checkpoint created ({KindText.Of(attributes.Flags)}, kept {kept})" : "";
            return $"section {section} {did}, {data.Length} bytes{created}";
        }
    }
}

internal sealed record PutJson(string SafCkpt, string Id, int Size, bool CheckpointCreated, bool SectionCreated);
