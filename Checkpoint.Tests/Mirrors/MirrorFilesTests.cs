using Checkpoint.Actors.Mirror;
using Checkpoint.Host.Mirror;
using Checkpoint.Protocol;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Mirrors;

public sealed class MirrorFilesTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();
    private readonly List<string> _warnings = [];

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact(DisplayName = "At their bound the exports stay, a further loss is logged and holds up no round, and room ends that")]
    public void Bound()
    {
        using var sites = new MirrorSchedule(seed: 1);
        var id = sites.Source.Create();
        sites.Join();
        sites.CompleteRound();
        SavedCheckpoint[] lost = [sites.Mirror.Saved.Peek(id)!];
        var old = Path.Combine(_directory.FullName, "kept-20200101-000000-000.export");
        File.WriteAllText(old, "old");
        var files = Open();

        files.Export(lost);
        var atBound = files.Kept;
        files.Export(lost);

        Assert.Equal((2, true), (atBound.Paths.Count, atBound.IsFull));
        Assert.Equal(atBound.Paths, files.Kept.Paths);
        Assert.Contains("is not kept", _warnings[^1]);
        File.Delete(old);
        Assert.False(files.Kept.IsFull);
    }

    [Fact(DisplayName = "A restarted mirror knows what each attempt of its promotion has moved")]
    public void Move()
    {
        var target = Guid.NewGuid();
        var files = Open();
        files.Record(new MirrorProtocol.Move(target, [new("abandoned")]));
        files.Record(new MirrorProtocol.Move(target, [new("north-*\n\u00ff")]));
        files.Record(Promotion.Begun);
        files.Record(new MirrorProtocol.Move(target, [new("south")]));

        Assert.Equal(target, Open().Move!.Target);
        Assert.Equal(["north-*\n\u00ff", "south"], Open().Move!.Names!.Select(name => name.Text));
        files.Record(new MirrorProtocol.Move(target, null));
        Assert.Null(Open().Move!.Names);
    }

    private MirrorFiles Open() => new(_directory.FullName, 2 * KeptExports.FileBytesMin, TimeProvider.System, _warnings.Add);
}
