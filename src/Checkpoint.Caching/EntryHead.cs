using System.Buffers.Binary;
using Checkpoint.Protocol;
using Microsoft.Extensions.Caching.Distributed;

namespace Checkpoint.Caching;

/// <summary>
/// The first bytes of an entry's section, written once with the value behind them. An entry that does not slide ends by these. One that slides ends by its section's
/// expiration time, which is moved without touching the content.
/// <code>
///   i64 set | i64 absolute expiration | i64 sliding window | u32 format     little endian
/// </code>
/// </summary>
/// <param name="Set">When the entry was set: ticks of UTC.</param>
/// <param name="Absolute">Ticks of UTC, or <see cref="Never"/>.</param>
/// <param name="Window">Ticks, or 0: it does not slide.</param>
internal readonly record struct EntryHead(long Set, long Absolute, long Window)
{
    public const int Bytes = 28;
    public const long Never = long.MaxValue;

    /// <summary>"ckE1"; other sections are no entries.</summary>
    private const uint Format = 0x31456b63;

    /// <summary>
    /// A tenth is added to the window each time, so that a read moves the expiration only when a tenth has passed since it was moved last: no entry ends earlier than
    /// it was asked to, and an entry that is read all the time costs ten moves a window.
    /// </summary>
    private const int MovesPerWindow = 10;

    private const int FormatAt = CacheFormat.MarkAt;

    /// <summary><see cref="Format"/> as it stands in a section.</summary>
    private static readonly byte[] FormatBytes = [.. CacheFormat.Mark];

    /// <summary>A write that leaves every entry as it is, but for its section's last update.</summary>
    public static WriteElement TouchOf(SectionId id) => new(id, FormatAt, FormatBytes);

    /// <exception cref="ArgumentOutOfRangeException">The absolute expiration is past.</exception>
    public static EntryHead Of(DistributedCacheEntryOptions options, DateTimeOffset now)
    {
        if (options.AbsoluteExpiration is { } past && past <= now)
            throw new ArgumentOutOfRangeException(nameof(options), past, "the absolute expiration is past");
        var absolute = options.AbsoluteExpirationRelativeToNow is { } span ? Sum(now.UtcTicks, span.Ticks) : options.AbsoluteExpiration?.UtcTicks ?? Never;
        return new(now.UtcTicks, absolute, options.SlidingExpiration?.Ticks ?? 0);
    }

    /// <returns>Null when the section is no entry.</returns>
    public static EntryHead? TryRead(ReadOnlySpan<byte> section)
    {
        if (section.Length < Bytes || BinaryPrimitives.ReadUInt32LittleEndian(section[FormatAt..]) != Format)
            return null;
        var head = new EntryHead(
            BinaryPrimitives.ReadInt64LittleEndian(section),
            BinaryPrimitives.ReadInt64LittleEndian(section[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(section[16..]));
        return head is { Set: >= 0, Absolute: >= 0, Window: >= 0 } ? head : null;
    }

    public void Write(Span<byte> section)
    {
        BinaryPrimitives.WriteInt64LittleEndian(section, Set);
        BinaryPrimitives.WriteInt64LittleEndian(section[8..], Absolute);
        BinaryPrimitives.WriteInt64LittleEndian(section[16..], Window);
        BinaryPrimitives.WriteUInt32LittleEndian(section[FormatAt..], Format);
    }

    /// <summary>When an entry ends that was set or read last at <paramref name="used"/>; null is never.</summary>
    public DateTimeOffset? ExpirationFrom(DateTimeOffset used) =>
        EndFrom(used.UtcTicks) is var end && end > DateTimeOffset.MaxValue.UtcTicks ? null : new DateTimeOffset(end, TimeSpan.Zero);

    /// <summary>It is past the time that no reading moves. The service deletes a while after it.</summary>
    public bool IsOver(DateTimeOffset now) => Absolute <= now.UtcTicks;

    /// <summary>Whether a read at this time has to move the section's expiration time: the entry would end earlier than asked for.</summary>
    public bool IsToMove(DateTimeOffset? expiration, DateTimeOffset now) =>
        Window > 0 && (expiration?.UtcTicks ?? Never) < Math.Min(Absolute, Sum(now.UtcTicks, Window));

    private long EndFrom(long used) => Math.Min(Absolute, Window == 0 ? Never : Sum(used, Sum(Window, Window / MovesPerWindow)));

    /// <summary>Of two that are not negative; what is later than a date can be is never.</summary>
    private static long Sum(long one, long other) => one > DateTimeOffset.MaxValue.UtcTicks - other ? Never : one + other;
}
