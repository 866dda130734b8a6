using Checkpoint.Cli;
using Checkpoint.Cli.Export;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>What <c>export</c> makes of updates that come while it reads: here each comes with the answer to a chosen question.</summary>
public sealed class ExportTests : IDisposable
{
    private const long Soon = 1_900_000_000_000_000_000;

    private static readonly SectionId Still = new("a");
    private static readonly SectionId Moving = new("b");

    private readonly TemporaryFile _file = new();

    public void Dispose() => _file.Dispose();

    [Fact(DisplayName = "A section that is made anew while the others are read is read again, and its new expiration time with it")]
    public async Task Made_anew()
    {
        await using var host = Host(2, new SessionProtocol.Changed(7, 5, [new(SectionChangeKind.Deleted, Moving, 0, 0), new(SectionChangeKind.Created, Moving, 0, 3)]));

        var run = await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);

        Assert.Equal((ExitCode.Ok, $"{_file.Path}: 1 checkpoints with 2 sections, 5 B\n", ""), (run.ExitCode, run.Out, run.Error));
        using var stream = File.OpenRead(_file.Path);
        using var reader = new ExportReader(stream);
        Assert.Equal(["words", $"a {AisTime.End}", $"b {AisTime.End}", "changed b", $"b {Soon}"], reader.Records().Select(record => record switch
        {
            ExportRecord.Section section => $"{section.Id} {section.ExpirationTime}",
            ExportRecord.Changed changed => $"changed {string.Join(' ', changed.Ids)}",
            _ => ((ExportRecord.Checkpoint)record).Name.ToString(),
        }));
    }

    [Fact(DisplayName = "A section that is made anew as an ephemeral one while the others are read is left out")]
    public async Task Made_anew_ephemeral()
    {
        var update = new SessionProtocol.Changed(7, 5, [new(SectionChangeKind.Deleted, Moving, 0, 0), new(SectionChangeKind.Created, Moving, 0, 3)]);
        await using var host = Host(2, update, makesEphemeral: true);

        var run = await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);

        Assert.StartsWith($"{_file.Path}: 1 checkpoints with 1 sections", run.Out);
        Assert.StartsWith("checkpoint: note: 1 ephemeral sections are left out", run.Error);
    }

    [Theory(DisplayName = "When the host had to leave out updates, a note says that the sections are not of one moment")]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Left_out(int question)
    {
        await using var host = Host(question, new SessionProtocol.Gap(7, 5));

        var run = await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);

        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.StartsWith("checkpoint: note: words was read in parts", run.Error);
    }

    [Fact(DisplayName = "On a terminal a line says how far it is, and is gone at the end")]
    public async Task Progress()
    {
        await using var host = Host(2, new SessionProtocol.Changed(7, 5, []));
        var error = new StringWriter();
        var terminal = new Terminal(Stream.Null, error, Stream.Null, false, errorIsTerminal: true, _ => null, TimeProvider.System);

        Assert.Equal(ExitCode.Ok, await new CommandTree(terminal).RunAsync(["export", _file.Path, "--socket", host.Path], CancellationToken.None));

        Assert.StartsWith("\r\e[K[1/1] 0 sections, 0 B ...", error.ToString(), StringComparison.Ordinal);
        Assert.EndsWith("...\r\e[K", error.ToString(), StringComparison.Ordinal);
    }

    /// <summary>A host of release 0.3 with one synchronous checkpoint, which tells <paramref name="update"/> before it answers that order to track.</summary>
    private static FakeGateway Host(int question, SessionProtocol.IMessage update, bool makesEphemeral = false)
    {
        var tracked = 0;
        var expiration = AisTime.End;
        Queue<SectionId> listed = [];
        return new FakeGateway(request =>
        {
            switch (request.Command)
            {
                case SessionProtocol.GetNodeHosts:
                    return null;
                case SessionProtocol.Open:
                    var attributes = Samples.Attributes with { Flags = CreationFlags.WriteAllReplicas };
                    return [Ok(request, new SessionProtocol.Opened(7, Samples.Incarnation, attributes))];
                case SessionProtocol.GetStatus:
                    return [Ok(request, new SessionProtocol.Status(new CheckpointDescriptor(Samples.Attributes, 2, 5)))];
                case SessionProtocol.Track { On: true } when ++tracked == question:
                    expiration = Soon;
                    return [update, Ok(request, null)];
                case SessionProtocol.FindOwner find when makesEphemeral && tracked >= question && find.Section == Moving:
                    return [Ok(request, new SessionProtocol.SectionOwned(SectionOwner.Asker, false, 0))];
                case SessionProtocol.FindOwner:
                    return [new SessionProtocol.Answer(request.Id, AisStatus.BadOperation)];
                case SessionProtocol.IterationInitialize { Chosen: var chosen }:
                    listed = new(chosen == SectionsChosen.Any ? [Still, Moving] : [Moving]);
                    return [Ok(request, new SessionProtocol.IterationOpened(9))];
                case SessionProtocol.IterationNext when listed.TryDequeue(out var id):
                    return [Ok(request, new SessionProtocol.Sections([new(id, id == Moving ? expiration : AisTime.End, 3, SectionState.Valid, 0)]))];
                case SessionProtocol.IterationNext:
                    return [new SessionProtocol.Answer(request.Id, AisStatus.NoSections)];
                default:
                    return [Ok(request, Samples.Answer(request.Command))];
            }
        });
    }

    private static SessionProtocol.Answer Ok(SessionProtocol.Request request, SessionProtocol.Result? body) => new(request.Id, AisStatus.Ok, Body: body);
}
