using Checkpoint.Actors.Store;
using Checkpoint.Host.Store;

namespace Checkpoint.Tests.Stores;

public sealed class TruncatedStoreTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact(DisplayName = "A file that ends within a large row is damaged, also if its log says that it is longer")]
    public void Within_a_row()
    {
        Commit(key: 1, bytes: 1_000_000, keepsLog: false);
        Commit(key: 2, bytes: 1, keepsLog: true);
        using (var database = File.OpenWrite(Path.Combine(_directory.FullName, StoreFile.Name)))
            database.SetLength(database.Length / 2);

        using var file = new StoreFile(_directory.FullName);

        Assert.Throws<StoreDamagedException>(() => file.Read((_, _) => { }));
    }

    private void Commit(long key, int bytes, bool keepsLog)
    {
        using var file = new StoreFile(_directory.FullName);
        file.Commit(key, () => file.Put(key, new byte[bytes]));
        file.KeepLogOnClose(keepsLog);
    }
}
