namespace Checkpoint.Protocol;

/// <summary>What writer and reader of export files agree on.</summary>
internal static class ExportFormat
{
    public const ushort FirstVersion = 1;

    /// <summary>
    /// Has the same records as the first. It marks a file with Redis keys, so that release 0.3 refuses it as a later release's, and does not
    /// replace it as a damaged one.
    /// </summary>
    public const ushort RedisVersion = 2;

    /// <summary>It marks a file with a <see cref="NewerSection"/> or a <see cref="LargeSection"/>.</summary>
    public const ushort StreamVersion = 3;

    /// <summary>The newest version. It marks a file with a <see cref="RaisedCheckpoint"/> or a <see cref="Protocol9Section"/>.</summary>
    public const ushort Version = 4;

    public const byte Checkpoint = 1;
    public const byte Section = 2;
    public const byte Changed = 3;
    public const byte End = 4;

    /// <summary>Only a cluster with host protocol 5 has such sections.</summary>
    public const byte TaggedSection = 5;

    /// <summary>
    /// A tagged section that is a Redis stream, or has pages of version 2. Releases 0.7 and 0.8 also wrote it in files of older versions.
    /// </summary>
    public const byte NewerSection = 6;

    /// <summary>Announces the size of a section above 64 MiB, whose bytes follow in pieces.</summary>
    public const byte LargeSection = 7;

    public const byte Piece = 8;

    /// <summary>The fields of a <see cref="Checkpoint"/>, which has the present limits, and then the limits at its creation.</summary>
    public const byte RaisedCheckpoint = 9;

    /// <summary>As <see cref="NewerSection"/>, for pages of version 3, and for a stream with counters or consumer groups.</summary>
    public const byte Protocol9Section = 10;

    /// <summary>Kind and length of a record.</summary>
    public const int HeadBytes = sizeof(byte) + sizeof(uint);

    /// <summary>The largest section there is, with the longest id.</summary>
    public const int RecordMaxBytes = SectionBytesMax + 128 * 1024;

    /// <summary>Of one section; of all sections that a <see cref="Changed"/> makes void, ids included.</summary>
    public const int SectionBytesMax = 64 * 1024 * 1024;

    public static ReadOnlySpan<byte> Magic => "CKPTEXPT"u8;
}
