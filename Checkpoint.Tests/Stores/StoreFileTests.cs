using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;
using Checkpoint.Simulation;
using Checkpoint.Tests.Host.Configuration;

namespace Checkpoint.Tests.Stores;

public sealed class StoreFileTests : IDisposable
{
    private static readonly IncarnationState State = IncarnationState.Of(
        new(Guid.NewGuid()), "safCkpt=file", new(CreationFlags.WriteAllReplicas, 0, AisTime.End, 100_000, 1 << 20, 32), new("", 0), 5) with
    {
        Level = SaveLevel.Fsync,
    };

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
    private readonly SectionTable _table = new(State.Attributes);
    private readonly List<string> _warnings = [];

    private string Store => Path.Combine(_directory, "store");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "D1: a stored checkpoint follows a table that grows and shrinks, also into a host with fewer parts")]
    [InlineData(int.MaxValue)]
    [InlineData(3)]
    public void Round_trip(int partsMax)
    {
        using (var opened = Open())
        {
            Commit(opened, Enumerable.Range(0, 3000).Select(Create));
            Commit(opened, Enumerable.Range(0, 2400).Select(number => new ContentOp.DeleteSection($"{number}")));
        }

        using var again = StoreDirectory.Read(Store, new ContentMemory { PartsMax = partsMax });

        var checkpoint = Assert.Single(again.Contents!.Checkpoints);
        Assert.Equal((State.Name, SaveLevel.Fsync, 5400L), (checkpoint.State.Name, checkpoint.State.Level, checkpoint.Table.Sequence));
        Assert.Equal(SimChecker.Bytes(_table), SimChecker.Bytes(checkpoint.Table));
        Assert.All(Directory.GetFiles(Store), file => Assert.Equal(StoreFile.Private, File.GetUnixFileMode(file)));
    }

    [Fact(DisplayName = "D1: a redo log applies up to a damaged record, and the host says that it may lack writes")]
    public void Damaged_redo_log()
    {
        LogBody[] bodies =
            [new LogBody.Created(State), new LogBody.Content(Create(1), default, 0, 0), new LogBody.Content(Create(2), default, 0, 0)];
        LogEntry[] updates = [.. bodies.Select((body, index) => new LogEntry(index + 1, View: 1, Time: 7, body))];
        using (var opened = Open())
            opened.Store.Redo!.Append([new(File: 0, State.Incarnation, updates)]);
        var path = Path.Combine(Store, "redo-0");
        var bytes = File.ReadAllBytes(path);
        bytes[^20] ^= 1;
        File.WriteAllBytes(path, bytes);

        using var again = Open();

        Assert.Equal(2, Assert.Single(again.Contents!.Checkpoints).Table.Sequence);
        Assert.Contains("may lack its last writes", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "D5: nothing is committed before the journal is on disk")]
    public void Journal_first()
    {
        using (var opened = Open())
        {
            opened.Rows.BeforeCommit = () => throw new IOException("the journal's disk has failed");
            Assert.Throws<IOException>(() => Commit(opened, [Create(1)]));
        }

        using var again = Open();
        Assert.Empty(again.Contents!.Checkpoints);
    }

    [Fact(DisplayName = "A deletion gives the room back in steps, also after a restart")]
    [Trait("Category", "Long")]
    public void Shrinks()
    {
        using (var opened = Open())
        {
            Commit(opened, Enumerable.Range(0, 30_000).Select(Create));
            opened.Store.Commit(new(opened.Contents!.Metadata, Guid.Empty, [], [State.Incarnation]));
            Assert.True(opened.Store.Reclaim());
        }

        using (var opened = Open())
        {
            Assert.Empty(_warnings);
            Assert.Empty(opened.Contents!.Checkpoints);
            do
                opened.Store.Commit(new(opened.Contents.Metadata, Guid.Empty, [], []));
            while (opened.Store.Reclaim());
            opened.Rows.Read((key, value) => Assert.Equal((0L, 5), (key, (int)value[0])));
        }

        Assert.InRange(new FileInfo(Path.Combine(Store, StoreFile.Name)).Length, 1, 5 << 20);
    }

    [Theory(DisplayName = "D3: a damaged database is moved aside and replaced; a damaged log leaves an older store")]
    [InlineData("content.db", "flipped")]
    [InlineData("content.db", "cut")]
    [InlineData("content.db", "emptied")]
    [InlineData("content.db-wal", "flipped")]
    [InlineData("content.db-wal", "cut")]
    public void Damage(string name, string how)
    {
        var crashed = Directory.CreateDirectory(Path.Combine(_directory, "crashed")).FullName;
        var opened = Open();
        Commit(opened, Enumerable.Range(0, 100).Select(Create));
        if (name == StoreFile.Name)
            opened.Dispose();
        foreach (var file in Directory.GetFiles(Store))
            File.WriteAllBytes(Path.Combine(crashed, Path.GetFileName(file)), File.ReadAllBytes(file));
        opened.Dispose();
        var bytes = File.ReadAllBytes(Path.Combine(crashed, name));
        bytes[bytes.AsSpan().LastIndexOf(Enumerable.Repeat((byte)50, 100).ToArray())] ^= 1;
        File.WriteAllBytes(Path.Combine(crashed, name), how switch { "flipped" => bytes, "cut" => bytes[..(bytes.Length / 2)], _ => [] });

        using var replacement = StoreDirectory.Open(crashed, "node", new(), _warnings.Add);

        if (name == StoreFile.LogName)
        {
            Assert.Equal("it ends at commit 1, and has had 2", replacement.WhyOlder);
            return;
        }

        Assert.Contains("is damaged", Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.True(replacement.Contents is { Metadata.ReplacesDamaged: true, Checkpoints.Count: 0 });
        Assert.NotEqual(opened.Contents!.Metadata.Id, replacement.Contents!.Metadata.Id);
        Assert.True(File.Exists(Path.Combine(crashed, StoreRows.DamagedName, name)));
    }

    [Fact(DisplayName = "A store that was damaged at a start may be the last copy, so no later damage or replacement deletes it")]
    public void Damaged_stores_stay()
    {
        string[] texts = ["the first", "the second", "the third"];
        Directory.CreateDirectory(Store);
        foreach (var text in texts)
        {
            File.WriteAllText(Path.Combine(Store, StoreFile.Name), text);
            Open().Dispose();
        }

        using var rows = new StoreRows(Store, new StoreFile(Store));
        for (var commit = 1; commit <= 4; commit++)
            rows.Replace(commit, () => { });

        var kept = Directory.GetDirectories(Store, $"{StoreRows.DamagedName}*").Select(folder => Path.Combine(folder, StoreFile.Name));
        Assert.Equal(texts, kept.Select(File.ReadAllText).Order(StringComparer.Ordinal));
        Assert.Equal(texts.Length + 2, Directory.GetDirectories(Store).Length);
    }

    [Theory(DisplayName = "A name gets the strongest level of the patterns that match it, with or without its prefix")]
    [InlineData("safCkpt=orders-1", SaveLevel.Fsync)]
    [InlineData("orders-1", SaveLevel.Fsync)]
    [InlineData("safCkpt=orders-10", SaveLevel.Memory)]
    [InlineData("safCkpt=other", SaveLevel.Background)]
    [InlineData("safCkpt=checkpoint-active", SaveLevel.Memory)]
    public void Levels(string name, SaveLevel level) => Assert.Equal(level, HostConfiguration.From(NodeText.Parse(
        NodeText.Right + "checkpoint.store { level = background, fsync = [\"orders-?\"], memory = [\"orders*\"] }")).Node.Machine.Levels.Of(name));

    [Theory(DisplayName = "A pattern that is no list of texts is refused")]
    [InlineData("orders")]
    [InlineData("[\"\"]")]
    public void Wrong_patterns(string value) =>
        Assert.StartsWith("checkpoint.store.fsync must be a list", Assert.Single(NodeText.FaultsWith($"checkpoint.store.fsync = {value}")), StringComparison.Ordinal);

    private static ContentOp Create(int number) => new ContentOp.CreateSection($"{number}", AisTime.End, Enumerable.Repeat((byte)number, 200).ToArray());

    private StoreDirectory Open() => StoreDirectory.Open(Store, "node", new(), _warnings.Add);

    private void Commit(StoreDirectory opened, IEnumerable<ContentOp> changes)
    {
        foreach (var change in changes)
            _table.Apply(change, _table.Sequence + 1, 7);
        opened.Store.Commit(new(opened.Contents!.Metadata, Guid.Empty, [new(State, _table.Sequence, _table.Records.Parts.Count, _table.Records.TakeChanges())], []));
    }
}
