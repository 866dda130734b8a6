using System.Runtime.CompilerServices;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Replication.Links;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Content;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>The buffer of a large write returns to the pool when nobody needs it any more, and never before.</summary>
public sealed class UpdateBuffersTests
{
    private const int Size = 200_000;
    private const byte Value = 7;

    private static readonly SectionId Id = new("a");
    private static readonly CreationAttributes Attributes = TableDriver.Attributes(maxSectionSize: Size);

    private readonly Memory<byte> _data = ReusedBuffer.Take(Size);

    public UpdateBuffersTests() => _data.Span.Fill(Value);

    private ReusedBuffer Buffer => ReusedBuffer.Of(_data)!;

    private ContentOp Create => new ContentOp.CreateSection(Id, AisTime.End, _data);

    /// <summary>Every host that runs in this process poisons the buffers that it returns.</summary>
    [ModuleInitializer]
    internal static void Poison() => ReusedBuffer.IsPoisoning = true;

    [Fact(DisplayName = "A buffer returns with its last holder, and any use after that throws")]
    public void Holders()
    {
        Assert.True(Buffer.TryHold());
        Buffer.EndFirstHold();
        Buffer.EndFirstHold();
        Assert.Equal(Value, _data.Span[0]);

        Buffer.Release();

        Assert.Throws<ObjectDisposedException>(() => _data.Span[0]);
        Assert.False(Buffer.TryHold());
    }

    [Theory(DisplayName = "A write returns its buffer once every host has applied it, and each has its bytes")]
    [InlineData(0)]
    [InlineData(1)]
    public void Committed(int host)
    {
        var pump = new MachinePump(3);
        var checkpoint = pump.Create(0, Attributes);

        Assert.Equal(AisStatus.Ok, pump.Change(host, checkpoint, Create).Status);
        pump.Pass(TimeSpan.FromSeconds(1));

        Assert.True(Buffer.IsReturned);
        foreach (var reader in Enumerable.Range(0, 3))
            Assert.Equal(TableDriver.Bytes(Size, Value), pump.Read(reader, checkpoint, new ReadElement(Id, 0, Size)).Data()[0]);
    }

    [Fact(DisplayName = "A refused write keeps its bytes, because its session may ask again")]
    public void Refused()
    {
        var pump = new MachinePump(3);

        Assert.Equal(AisStatus.NotExist, pump.Change(0, pump.Create(0, Attributes), new ContentOp.Overwrite(Id, _data)).Status);

        Assert.False(Buffer.IsReturned);
    }

    [Fact(DisplayName = "A message with a transaction keeps its bytes, although its other updates have left the log")]
    public void Mixed_message()
    {
        LogEntry[] entries = [EntryOf(1, Create), EntryOf(2, new ContentOp.Transaction([], [Create]))];
        var log = new UpdateLog();
        Array.ForEach(entries, log.Append);

        UpdateBuffers.OnAppended(entries);
        log.Truncate(2);

        Assert.False(Buffer.IsReturned);
    }

    [Fact(DisplayName = "A link holds a message until its last chunk is acknowledged, and refuses one whose buffer has returned")]
    public void Link()
    {
        var link = new OutgoingLink(AisTime.NanosecondsPerSecond);
        var message = HostMessageCodec.Encode(new HostMessage.Append(1, default, 0, 0, [EntryOf(1, Create)]));
        List<LinkPiece> pieces = [];
        link.Send(Guid.Empty, message, 0, pieces);
        Buffer.EndFirstHold();

        link.Arrived(1, 0, pieces);
        Assert.False(Buffer.IsReturned);
        link.Arrived(2, 0, pieces);

        Assert.True(Buffer.IsReturned);
        Assert.False(link.Send(Guid.Empty, message, 0, pieces));
    }

    [Fact(DisplayName = "A long read of an uncommitted write gets its bytes, although the write is applied in the middle")]
    public void Read_of_the_head()
    {
        var driver = new TableDriver(Attributes);
        driver.Order(Create);
        using var reader = new SectionReader(driver.Table, [new ReadElement(Id, 0, Size)], driver.Pending);
        reader.LookUp(long.MaxValue);

        driver.ApplyAll();
        Buffer.EndFirstHold();
        reader.Step(long.MaxValue);

        Assert.Equal(TableDriver.Bytes(Size, Value), reader.Read.Data[0]);
    }

    private static LogEntry EntryOf(long sequence, ContentOp op) => new(sequence, 1, 0, new LogBody.Content(op, default, 0, 0));
}
