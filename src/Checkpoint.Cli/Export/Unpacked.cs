using System.IO.Compression;
using System.IO.Pipelines;

namespace Checkpoint.Cli.Export;

/// <summary>Detects by its first bytes whether an export is compressed, also on a pipe, and decompresses it.</summary>
internal static class Unpacked
{
    private const int MagicBytes = 4;

    /// <summary>The export itself. Disposing of it leaves <paramref name="file"/> open.</summary>
    /// <exception cref="WireFormatException">It is compressed by another program than gzip.</exception>
    public static Stream Of(Stream file)
    {
        var pipe = PipeReader.Create(file, new StreamPipeReaderOptions(bufferSize: 64 * 1024, leaveOpen: true));
        var head = pipe.ReadAtLeastAsync(MagicBytes).AsTask().GetAwaiter().GetResult().Buffer;
        var magic = head.FirstSpan;
        var isGzip = magic is [0x1F, 0x8B, ..];
        var other = magic switch
        {
            [0x28, 0xB5, 0x2F, 0xFD, ..] => "zstd",
            [0xFD, 0x37, 0x7A, 0x58, ..] => "xz",
            [0x42, 0x5A, 0x68, ..] => "bzip2",
            _ => null,
        };
        pipe.AdvanceTo(head.Start);
        if (other is not null)
            throw new WireFormatException($"is compressed by {other}: pipe it in, as '{other} -dc FILE | checkpoint import -'");
        return isGzip ? new GZipStream(pipe.AsStream(), CompressionMode.Decompress) : pipe.AsStream();
    }
}
