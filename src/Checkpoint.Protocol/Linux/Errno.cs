namespace Checkpoint.Protocol;

/// <summary>Linux's error numbers.</summary>
internal static class Errno
{
    public const int NoSuchFile = 2; // ENOENT
    public const int NoSuchProcess = 3; // ESRCH
    public const int Interrupted = 4; // EINTR
    public const int WouldBlock = 11; // EAGAIN, EWOULDBLOCK
    public const int Invalid = 22; // EINVAL
    public const int NoSpace = 28; // ENOSPC
    public const int BrokenPipe = 32; // EPIPE
    public const int NotSupported = 95; // EOPNOTSUPP
}
