using System.Globalization;
using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Store;

/// <summary>An export of content that is about to be erased, and of which no other copy may exist.</summary>
internal static class KeptExport
{
    /// <param name="dumps">Each is made when its turn comes, and disposed of.</param>
    /// <returns>The path of the new file, which is on disk.</returns>
    public static string Write(string directory, DateTimeOffset now, IEnumerable<SnapshotDump> dumps)
    {
        var path = Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"kept-{now:yyyyMMdd-HHmmss-fff}.export"));
        WholeFile.Replace(path, file =>
        {
            using var writer = new ExportWriter(file);
            var copy = new DumpCopy(writer, _ => true);
            foreach (var dump in dumps)
                Copy(dump, copy);
            writer.Finish();
        });
        StoreRows.Sync(directory);
        return path;
    }

    private static void Copy(SnapshotDump dump, DumpCopy to)
    {
        using (dump)
            while (!dump.IsDone)
                to.Add(dump.Next());
    }
}
