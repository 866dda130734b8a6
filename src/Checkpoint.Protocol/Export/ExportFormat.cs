namespace Checkpoint.Protocol;

/// <summary>What writer and reader of export files agree on.</summary>
internal static class ExportFormat
{
    public const ushort FirstVersion = 1;

    /// <summary>Every new file has it. The versions differ only in the kinds of records that a file may have.</summary>
    public const ushort Version = 4;

    public const byte Checkpoint = 1;
    public const byte Section = 2;

    /// <summary>Only read. Older files have it after sections that were changed during the export.</summary>
    public const byte Changed = 3;

    public const byte End = 4;

    /// <summary>A Redis key: its tag, and then the fields of a <see cref="Section"/>.</summary>
    public const byte TaggedSection = 5;

    /// <summary>Only read, as a <see cref="TaggedSection"/>. Older files have it for streams and for pages of version 2.</summary>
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
    public const int RecordMaxBytes = (64 * 1024 * 1024) + (128 * 1024);

    public static ReadOnlySpan<byte> Magic => "CKPTEXPT"u8;
}
