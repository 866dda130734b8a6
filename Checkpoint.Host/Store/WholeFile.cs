using Checkpoint.Protocol;

namespace Checkpoint.Host.Store;

/// <summary>Writes a private file that appears only when it is complete and on disk.</summary>
internal static class WholeFile
{
    /// <summary>A power cut may undo the rename, unless the caller syncs the directory.</summary>
    public static void Replace(string path, Action<FileStream> write)
    {
        var draft = Path.Combine(Path.GetDirectoryName(path)!, "draft");
        try
        {
            // A new file has a birth time of its own, and none of the bytes that a crash has left.
            File.Delete(draft);
            using (var file = new FileStream(StoreFile.CreatePrivate(draft), FileAccess.Write))
            {
                write(file);
                file.Flush();
                FileSync.Sync(file.SafeFileHandle, path);
            }

            File.Move(draft, path, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }
    }
}
