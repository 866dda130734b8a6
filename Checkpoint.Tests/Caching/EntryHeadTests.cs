using Checkpoint.Caching;
using Microsoft.Extensions.Caching.Distributed;

namespace Checkpoint.Tests.Caching;

public sealed class EntryHeadTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact(DisplayName = "The bytes of an entry's head: another release of an application reads them")]
    public void Golden_bytes()
    {
        var head = new EntryHead(0x0102030405060708, 0x1112131415161718, 0x2122232425262728);
        var bytes = new byte[EntryHead.Bytes];

        head.Write(bytes);

        Assert.Equal("080706050403020118171615141312112827262524232221636B4531", Convert.ToHexString(bytes));
        Assert.Equal(head, EntryHead.TryRead(bytes));
    }

    [Fact(DisplayName = "What is no entry is read as none: too short, another format, a time below 0")]
    public void No_entry()
    {
        var bytes = new byte[EntryHead.Bytes];
        new EntryHead(1, 2, 3).Write(bytes);
        Assert.Null(EntryHead.TryRead(bytes.AsSpan(1)));
        foreach (var high in (int[])[7, 15, 23, 27]) // The highest byte of each field.
        {
            var bad = bytes.ToArray();
            bad[high] = 0xff;
            Assert.Null(EntryHead.TryRead(bad));
        }
    }

    [Fact(DisplayName = "A sliding expiration is moved after a tenth of its window, ends never earlier than asked for, and never behind the absolute one")]
    public void Sliding()
    {
        var head = EntryHead.Of(new() { SlidingExpiration = TimeSpan.FromMinutes(20), AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(30) }, Now);

        Assert.Equal(Now.AddMinutes(22), head.ExpirationFrom(Now));
        Assert.False(head.IsToMove(Now.AddMinutes(25), Now.AddMinutes(5)));
        Assert.True(head.IsToMove(Now.AddMinutes(25), Now.AddMinutes(5.01)));
        Assert.Equal(Now.AddMinutes(30), head.ExpirationFrom(Now.AddMinutes(9)));
        Assert.False(head.IsToMove(Now.AddMinutes(30), Now.AddMinutes(29)));
        Assert.Equal((false, true), (head.IsOver(Now.AddMinutes(29.99)), head.IsOver(Now.AddMinutes(30))));
    }

    [Fact(DisplayName = "An entry that does not slide, and one whose absolute expiration is the first to come, is never moved")]
    public void Not_sliding()
    {
        var absolute = EntryHead.Of(new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(30) }, Now);
        var both = EntryHead.Of(new() { SlidingExpiration = TimeSpan.FromHours(1), AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(30) }, Now);
        Assert.All([absolute, both], head => Assert.False(head.IsToMove(head.ExpirationFrom(Now), Now.AddMinutes(29))));
    }

    [Fact(DisplayName = "Without an expiration, or with one that no date reaches, an entry never ends")]
    public void Never()
    {
        Assert.Null(EntryHead.Of(new(), Now).ExpirationFrom(Now));
        Assert.Null(EntryHead.Of(new() { AbsoluteExpirationRelativeToNow = TimeSpan.MaxValue }, Now).ExpirationFrom(Now));
        Assert.Null(EntryHead.Of(new() { SlidingExpiration = TimeSpan.MaxValue }, Now).ExpirationFrom(Now));
        Assert.Throws<ArgumentOutOfRangeException>(() => EntryHead.Of(new() { AbsoluteExpiration = Now }, Now));
    }
}
