using Checkpoint.Actors.Store;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// The redo log makes the encoding of updates a stored format. A lone host does not log every kind, so the tenth release's writer has
/// also put all its golden samples into one file. <c>every-update.txt</c> lists what it was given.
/// </summary>
public sealed class OldUpdateTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "Every kind of update in an earlier redo log is read to its last byte, and is written with the same bytes")]
    public void Every_kind()
    {
        var recorded = Release.Bytes(Release.TenthWithRedoLog, "every-update.base64");
        var path = Path.Combine(_directory, "redo-1");
        File.WriteAllBytes(path, recorded);
        using var files = new RedoFiles(_directory);
        List<RedoBatch> read = [];

        var unread = new RedoLog(files).Read(1, (id, update) => read.Add(new(1, id, [update])));
        File.Delete(path);
        new RedoLog(files).Append(read);

        Assert.Equal(0, unread);
        Assert.Equal(Release.Lines(Release.TenthWithRedoLog, "every-update.txt"), read.Select(batch => TextOf(batch.Updates[0])));
        Assert.Equal(recorded, File.ReadAllBytes(path));
    }

    private static string TextOf(LogEntry update)
    {
        var kind = update.Body is LogBody.Content content ? content.Op.GetType() : update.Body.GetType();
        return $"{update.Sequence} {update.View} {update.Time} {kind.Name}";
    }
}
