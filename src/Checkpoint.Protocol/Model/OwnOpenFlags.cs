namespace Checkpoint.Protocol;

/// <summary>Open flags that only our .NET client and command line send.</summary>
internal static class OwnOpenFlags
{
    /// <summary>Setting the retention through this handle never shortens it, so the longest of concurrent raises wins.</summary>
    public const OpenFlags RaisesRetention = (OpenFlags)0x10;

    /// <summary>
    /// With CREATE: if this is the last handle to close, the retention does not run until a program has opened the checkpoint.
    /// Without CREATE: this open is not that of a program.
    /// </summary>
    public const OpenFlags KeepsImport = (OpenFlags)0x20;

    /// <summary>
    /// The program wants whatever checkpoint has the name. The open waits during an import and shortly after an unlink. Once the checkpoint
    /// is unlinked, calls on the handle get BAD_HANDLE, and the program opens the name again.
    /// </summary>
    public const OpenFlags FollowsName = (OpenFlags)0x100;

    /// <summary>
    /// The checkpoint is incomplete while this handle is open. Without CREATE the open asks whether an import may replace the checkpoint,
    /// and gets BUSY if any other handle lacks <see cref="FollowsName"/>.
    /// </summary>
    public const OpenFlags Imports = (OpenFlags)0x200;

    public const OpenFlags All = RaisesRetention | KeepsImport | FollowsName | Imports;

    /// <summary>The reason of that BAD_HANDLE for a handle with <see cref="FollowsName"/>. Nothing was applied.</summary>
    public static string UnlinkedReason(CheckpointName name) => $"{name} was unlinked, and this handle follows its name";
}
