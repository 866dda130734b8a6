using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;

namespace Checkpoint.Host.Configuration;

/// <summary>What lies at a path, links followed. .NET tells only directories from all else, and whoever opens a pipe waits for its other end.</summary>
internal static class FileKind
{
    private const int FromHere = -100;
    private const uint TypeOnly = 1;
    private const uint InodeOnly = 0x100;
    private const int AnswerBytes = 256;
    private const int InodeAt = 32;
    private const int DeviceAt = 136;
    private const int ModeAt = 28;
    private const int TypeMask = 0xF000;
    private const int Pipe = 0x1000;
    private const int Socket = 0xC000;

    public static bool IsPipe(string path) => Of(path) == Pipe;

    public static bool IsSocket(string path) => Of(path) == Socket;

    /// <summary>Tells a file that is still open from any other that takes its name.</summary>
    /// <returns>Null when nothing is there that this process may see.</returns>
    public static (ulong Device, ulong Inode)? IdentityOf(string path)
    {
        var answer = new byte[AnswerBytes];
        return statx(FromHere, Encoding.UTF8.GetBytes(path + '\0'), 0, InodeOnly, answer) == 0
            ? (BitConverter.ToUInt64(answer, DeviceAt), BitConverter.ToUInt64(answer, InodeAt))
            : null;
    }

    /// <summary>Whether the path still leads to the file that <see cref="IdentityOf"/> has found there.</summary>
    public static bool IsStill(string path, (ulong Device, ulong Inode)? identity) => identity is not null && IdentityOf(path) == identity;

    /// <returns>0 when nothing is there that this process may see.</returns>
    private static int Of(string path)
    {
        var answer = new byte[AnswerBytes];
        return statx(FromHere, Encoding.UTF8.GetBytes(path + '\0'), 0, TypeOnly, answer) == 0
            ? BinaryPrimitives.ReadUInt16LittleEndian(answer.AsSpan(ModeAt)) & TypeMask
            : 0;
    }

    [DllImport("libc")]
    private static extern int statx(int directory, byte[] path, int flags, uint mask, byte[] answer);
}
