namespace Checkpoint.Cli.Serving;

/// <summary>A directory that only this user can enter, and that one <c>serve</c> uses at a time.</summary>
internal static class PrivateDirectory
{
    public const string LockName = "serve.lock";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>EWOULDBLOCK.</summary>
    private const int Locked = 11;

    /// <returns>The lock; null if another process has it.</returns>
    public static FileStream? TryTake(string path)
    {
        Directory.CreateDirectory(path, OwnerOnly);
        File.SetUnixFileMode(path, OwnerOnly);
        try
        {
            return new FileStream(Path.Combine(path, LockName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException taken) when (taken.HResult == Locked)
        {
            return null;
        }
    }
}
