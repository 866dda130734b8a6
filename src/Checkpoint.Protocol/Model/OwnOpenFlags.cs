namespace Checkpoint.Protocol;

/// <summary>
/// Open flags that only our .NET client and command line send. They need <see cref="ProtocolFor.RetentionFlags"/>: before it a host
/// answers NOT_SUPPORTED, and a host of 0.9 answers BAD_FLAGS.
/// </summary>
internal static class OwnOpenFlags
{
    /// <summary>Setting the retention through this handle never shortens it, so the longest of concurrent raises wins.</summary>
    public const OpenFlags RaisesRetention = (OpenFlags)0x10;

    /// <summary>
    /// With CREATE: if this is the last handle to close, the retention does not run until a program has opened the checkpoint.
    /// Without CREATE: this open is not that of a program.
    /// </summary>
    public const OpenFlags KeepsImport = (OpenFlags)0x20;

    public const OpenFlags All = RaisesRetention | KeepsImport;

    /// <summary>Whether the answer to an open with one of these flags means that the cluster does not have it yet.</summary>
    public static bool IsUnknown(AisStatus status) => status is AisStatus.NotSupported or AisStatus.BadFlags;
}
