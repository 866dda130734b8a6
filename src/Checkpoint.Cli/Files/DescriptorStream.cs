using Checkpoint.Cli.Files;

namespace Checkpoint.Cli.Streams;

/// <summary>
/// Writes where the descriptor stands. <see cref="Console.OpenStandardOutput()"/> does too, but keeps silent when nobody reads a pipe any more,
/// so that a program goes on for nobody; a <see cref="FileStream"/> writes at positions of its own, over what another process has written.
/// </summary>
internal sealed class DescriptorStream(int number) : UnseekableStream
{
    /// <summary>What cannot be written is dropped.</summary>
    public bool MayLose { get; init; }

    public override bool CanRead => false;

    public override bool CanWrite => true;

    /// <inheritdoc cref="FileSync.Sync(int)"/>
    public void Sync() => FileSync.Sync(number);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            while (!buffer.IsEmpty)
                buffer = buffer[Descriptor.WriteSome(number, buffer)..];
        }
        catch (IOException) when (MayLose)
        {
        }
        catch (IOException fault) when (fault.HResult == Errno.BrokenPipe)
        {
            throw new ReaderGoneException();
        }
    }
}
