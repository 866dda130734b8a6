using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// The fixtures: the stored data of every release, and the interface of the last one. They come from real builds and sources of those
/// releases, so never edit one to make a test pass.
/// </summary>
internal static class Release
{
    public const string First = "fba2b72";
    public const string Second = "79e0d2f";
    public const string Third = "11876bc4";
    public const string Fourth = "c9a503e8";
    public const string Fifth = "6c9dda5b";
    public const string Sixth = "200460c6";
    public const string Seventh = "57462770";
    public const string Eighth = "db3f2ad0";
    public const string Ninth = "8bb1e7a2";
    public const string Tenth = "41a6b612";

    /// <summary>Hosts of the ninth release on the data of the sixth. They raised its protocol from 7 to 10 between two writes.</summary>
    public const string SixthRaisedByNinth = $"{Ninth}/raised";

    /// <summary>A lone host of the tenth release, whose store hung while it answered writes, and which was then killed.</summary>
    public const string TenthWithRedoLog = $"{Tenth}/redo";

    /// <summary>A host of the tenth release and its mirror, after the promotion of the names "north-*" to another cluster.</summary>
    public const string TenthAfterMove = $"{Tenth}/moved";

    /// <summary>
    /// Hosts of the tenth release on the data of the ninth, at protocol 10 and without stores. Node1 had no level, so it has an unused
    /// store and has moved the earlier one aside. Node2 had the level memory, and has ignored its store.
    /// </summary>
    public const string TenthWithoutStores = $"{Tenth}/unused";

    /// <summary>The only release whose programs and files must keep working.</summary>
    public const string Last = Tenth;

    public static TheoryData<string> All => [First, Second, Third, Fourth, Fifth, Sixth, Seventh, Eighth, Ninth, Tenth];

    public static string PathOf(string release, string file) =>
        Repository.PathOf($"Checkpoint.Tests/Compatibility/testdata/{release}/{file}");

    public static bool Has(string release, string file) => File.Exists(PathOf(release, file));

    public static string[] Lines(string release, string file) =>
        File.ReadAllLines(PathOf(release, file)) is { Length: > 0 } lines ? lines : throw new InvalidDataException($"{release}/{file} is empty");

    /// <summary>Of a file in base64.</summary>
    public static byte[] Bytes(string release, string file) => Convert.FromBase64String(string.Concat(Lines(release, file)));

    /// <summary>Of a file with one JSON document per line.</summary>
    public static JsonElement[] Documents(string release, string file) => [.. Lines(release, file).Select(line => JsonSerializer.Deserialize<JsonElement>(line))];

    /// <summary>Extracts a gzipped tar file in base64.</summary>
    public static async Task UnpackAsync(string release, string file, string directory)
    {
        Directory.CreateDirectory(directory);
        await using var archive = new GZipStream(new MemoryStream(Bytes(release, file)), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, directory, overwriteFiles: false);
    }

    /// <summary>Fails with the lines of the fixture that today's build lacks.</summary>
    public static void AssertKept(string release, string file, IEnumerable<string> today)
    {
        var missing = Lines(release, file).Except(today).ToList();
        Assert.True(missing.Count == 0, $"{release}/{file} has these, and today's build does not:\n{string.Join('\n', missing)}");
    }
}
