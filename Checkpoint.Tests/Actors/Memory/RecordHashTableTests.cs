using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Content;
using static Checkpoint.Tests.Actors.Content.TableDriver;

namespace Checkpoint.Tests.Actors.Memory;

/// <summary>Many sections in many parts, in memory that is poisoned when it is allocated and when it is freed.</summary>
public sealed class RecordHashTableTests
{
    private static readonly CreationAttributes Many = Attributes(maxSections: 1_000_000);

    [Theory(DisplayName = "A table that grows and shrinks has every section, and its next expiration, through all splits and merges")]
    [InlineData(256)]
    [InlineData(8_192)]
    [Trait("Category", "Long")]
    public void Grows_and_shrinks(int partBytes)
    {
        var (random, driver) = (new Random(partBytes), new TableDriver(Many, new() { PartBytes = partBytes, IsPoisoned = true }));
        Dictionary<SectionId, (byte[] Bytes, long Expiration)> model = [];
        List<int> parts = [];
        foreach (var deletions in new[] { 10, 50, 100, 20 })
        {
            for (var step = 0; step < 10_000; step++)
            {
                var id = Id($"s{random.Next(2_000)}");
                if (random.Next(100) >= deletions)
                    driver.Do(new ContentOp.Set(id, (model[id] = (Bytes(random.Next(100), (byte)step), random.Next(1, 1_000_000))).Bytes, model[id].Expiration));
                else if (model.Remove(id))
                    driver.Do(new ContentOp.DeleteSection(id));
                if (step % 500 == 0)
                    driver.Table.Snapshot().Dispose();
            }

            Assert.Equal(model.Keys.ToHashSet(), driver.Table.Select(SectionsChosen.Any, 0).ToHashSet());
            Assert.All(model, section => Assert.Equal(section.Value.Bytes, driver.ReadWhole(section.Key)));
            Assert.Equal(model.Values.Min(section => section.Expiration), driver.Table.NextExpiration);
            Assert.Equal(model.Where(section => section.Value.Expiration <= 500_000).Select(section => section.Key).ToHashSet(), driver.Table.DueAt(500_000, 2_000).ToHashSet());
            parts.Add(driver.Table.Records.Parts.Count);
        }

        Assert.True(parts[2] < parts[0] / 4 && parts[3] > parts[0] / 2, string.Join(' ', parts));
    }

    [Fact(DisplayName = "Hosts that take snapshots at different times have the same parts with the same stamps")]
    public void Same_parts()
    {
        var random = new Random(1);
        TableDriver[] hosts = [new(Many, new() { PartBytes = 512 }), new(Many, new() { PartBytes = 512 })];
        for (var step = 0; step < 3_000; step++)
        {
            var id = Id($"s{random.Next(300)}");
            ContentOp op = step > 1_500 && random.Next(4) > 0 ? new ContentOp.DeleteSection(id) : new ContentOp.Set(id, Bytes(random.Next(50)), ContentOp.Set.Kept);
            foreach (var host in hosts)
            {
                host.Order(op);
                host.ApplyAll();
            }

            hosts[0].Table.Snapshot().Dispose();
        }

        Assert.Equal(FillTests.PartsOf(hosts[0].Table), FillTests.PartsOf(hosts[1].Table));
    }

    [Fact(DisplayName = "Readers on other threads see a snapshot as it was taken or not at all, while the table overwrites, compacts and frees")]
    [Trait("Category", "Long")]
    public async Task No_reused_bytes()
    {
        var driver = new TableDriver(Many, new() { IsPoisoned = true });
        for (var number = 0; number < 50; number++)
            driver.Create($"s{number}", 200, 0);
        var newest = Taken();
        var isOver = false;
        var readers = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Factory.StartNew(Read, default, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        for (var step = 1; step <= 60_000; step++)
        {
            driver.Do(new ContentOp.Overwrite(Id($"s{step % 50}"), Bytes(200, (byte)(step % 200))));
            if (step % 7 == 0)
                Interlocked.Exchange(ref newest, Taken()).Item1.Dispose();
        }

        Volatile.Write(ref isOver, true);
        Assert.All(await readers, reads => Assert.True(reads > 0));

        Tuple<PartSnapshot, byte[]> Taken()
        {
            var (part, pages) = (driver.Table.Snapshot().Parts.Single(), new WireWriter());
            part.TryWriteSorted(pages);
            return new(part, pages.ToArray());
        }

        int Read()
        {
            var (reads, pages) = (0, new WireWriter());
            for (; !Volatile.Read(ref isOver) || reads == 0; pages.Clear())
                if (Volatile.Read(ref newest) is var (part, expected) && part.TryWriteSorted(pages))
                    Assert.True(pages.Written.Span.SequenceEqual(expected), $"read {++reads} saw other bytes");
            return reads;
        }
    }

    [Theory(DisplayName = "Under overwrites and after deletions, the memory in use stays within what the quota counts")]
    [InlineData(16)]
    [InlineData(200)]
    [InlineData(1_500)]
    [Trait("Category", "Long")]
    public void Footprint(int bytes)
    {
        const int count = 20_000;
        var (memory, random) = (new ContentMemory(), new Random(bytes));
        var driver = new TableDriver(Many, memory);
        for (var number = 0; number < count; number++)
            driver.Create($"s{number}", bytes);
        for (var step = 0; step < count; step++)
        {
            driver.Do(new ContentOp.Overwrite(Id($"s{random.Next(count)}"), new byte[bytes]));
            if (step % 100 == 0)
                driver.Table.Snapshot().Dispose();
        }

        Assert.InRange(memory.Bytes, driver.Table.FootprintBytes * 3 / 4, driver.Table.FootprintBytes);
        for (var number = count / 10; number < count; number++)
            driver.Do(new ContentOp.DeleteSection(Id($"s{number}")));
        Assert.InRange(memory.Bytes, driver.Table.FootprintBytes * 3 / 4, driver.Table.FootprintBytes);
    }

    [Fact(DisplayName = "A list of 50,000 sections takes the bytes of their ids and 4 more for each, and the table has one part for hundreds of them")]
    public void Few_objects()
    {
        var driver = new TableDriver(Many);
        for (var number = 0; number < 50_000; number++)
            driver.Create($"s{number}", 16, expiration: 5_000 + number);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var ids = driver.Table.Select(SectionsChosen.Any, 0);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, driver.Table.IdBytes + (4 * ids.Count) + 10_000);
        Assert.InRange(driver.Table.Records.Parts.Count, 10, 100);
    }

    [Fact(DisplayName = "A long id counts as work for each element and each page, in writes and in reads")]
    public void Long_ids()
    {
        var (driver, id) = (new TableDriver(Attributes(maxIdSize: 65_535)), new SectionId(Bytes(65_535)));
        driver.Do(new ContentOp.CreateSection(id, AisTime.End, Bytes(90_000)));
        using var reader = new SectionReader(driver.Table, [new(id, 0, ReadElement.Whole), new(id, 0, 1)], null);

        reader.LookUp(1 << 20);

        Assert.True(reader.NeedsTable);
        Assert.True(driver.Table.WorkOf(Write([.. Enumerable.Repeat((id, 0L, Bytes(1)), 8)])) > 1 << 20);
        Assert.True(driver.Table.WorkOf(new ContentOp.DeleteSection(id)) > 1 << 20);
    }

    [Fact(DisplayName = "A long read that is given up lets go of the blocks that it had frozen")]
    public void Read_given_up()
    {
        var memory = new ContentMemory();
        var table = new TableDriver(Many, memory).Create("a", 90_000).Table;
        var reader = new SectionReader(table, [new(Id("a"), 0, ReadElement.Whole)], null);
        reader.LookUp(long.MaxValue);
        table.Release();
        Assert.InRange(memory.Bytes, 90_000, 120_000);

        reader.Dispose();

        Assert.Equal(0, memory.Bytes);
    }
}
