using System.IO.Compression;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Tests.Stores;

/// <summary>A store of format 1 with its journal, as a real host left them. Every later release must open it, so it is never written again.</summary>
internal static class StoreFixture
{
    public const string Name = "safCkpt=fixture";

    private const string Other = "fixture-other";
    private const string Folder = "Checkpoint.Tests/Compatibility/testdata/store-1";

    private static readonly DateTimeOffset Expiration = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Empty, small and paged ones, in more than one part.</summary>
    public static IReadOnlyDictionary<string, byte[]> Sections { get; } = Enumerable.Range(0, 40).Select(number => number * 7).Concat([16_384, 16_385, 70_000])
        .ToDictionary(size => $"size-{size}", size => Enumerable.Range(0, size).Select(at => (byte)((at / 61) + size)).ToArray());

    public static void Unpack(string file, string directory)
    {
        Directory.CreateDirectory(directory);
        foreach (var old in Directory.GetFiles(directory, $"{file}*"))
            File.Delete(old);
        using var packed = new GZipStream(new MemoryStream(Convert.FromBase64String(Repository.Read($"{Folder}/{file}.gz.base64"))), CompressionMode.Decompress);
        using var unpacked = File.Create(Path.Combine(directory, file));
        packed.CopyTo(unpacked);
    }

    public static async Task AssertWholeAsync(HostCluster cluster)
    {
        await using var client = await cluster.ConnectAsync(0);
        await using var checkpoint = await client.OpenAsync(Name);
        List<SectionInfo> sections = [];
        await foreach (var section in checkpoint.SectionsAsync())
            sections.Add(section);
        Assert.Equal(Sections.Count, sections.Count);
        Assert.All(sections, section => Assert.Equal(Expiration, section.Expiration));
        foreach (var (id, content) in Sections)
            Assert.Equal(content, (await checkpoint.ReadAsync(id)).ToArray());
        await cluster.AssertSavedAsync(0, Other);
    }

    /// <summary>For the fixture of a new format, in a new folder. It leaves the cluster without store and journal.</summary>
    public static async Task WriteAsync(HostCluster cluster)
    {
        var host = cluster.Start(0);
        await host.ReadyAsync();
        await using (var client = await cluster.ConnectAsync(0))
        {
            var forever = new CheckpointAttributes { Retention = Timeout.InfiniteTimeSpan };
            await using var other = await client.OpenOrCreateAsync($"safCkpt={Other}", forever);
            await other.SetAsync("name", System.Text.Encoding.UTF8.GetBytes(Other));
            await using var checkpoint = await client.OpenOrCreateAsync(Name, forever);
            foreach (var (id, content) in Sections)
                await checkpoint.CreateSectionAsync(id, content, Expiration);
        }

        host.Term();
        await host.ExitCodeAsync();
        Pack(Path.Combine(StoreSpecs.StoreOf(cluster, 0), "content.db"));
        Pack(Path.Combine(cluster.Directory, "journal.db"));
    }

    private static void Pack(string file)
    {
        using (var connection = new SqliteConnection($"Data Source={file};Pooling=false"))
        {
            connection.Open();
            using var command = new SqliteCommand("PRAGMA wal_checkpoint(TRUNCATE)", connection);
            command.ExecuteNonQuery();
        }

        using var packed = new MemoryStream();
        using (var zip = new GZipStream(packed, CompressionLevel.SmallestSize, leaveOpen: true))
            zip.Write(File.ReadAllBytes(file));
        Directory.CreateDirectory(Repository.PathOf(Folder));
        File.WriteAllLines(Repository.PathOf($"{Folder}/{Path.GetFileName(file)}.gz.base64"), Convert.ToBase64String(packed.ToArray()).Chunk(120).Select(line => new string(line)));
        File.Delete(file);
    }
}
