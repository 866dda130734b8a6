using Checkpoint.Protocol;

namespace Checkpoint.Host.Logging;

/// <summary>
/// Standard output or standard error, by the system's own call: the runtime's console hides that a reader has gone. A descriptor that was
/// closed when the process began has been given to something of the runtime's since, and is never written to.
/// </summary>
public sealed class DescriptorTarget : ILineTarget
{
    private static readonly byte[] LineEnd = "\n"u8.ToArray();

    private readonly int _descriptor;
    private readonly bool _isInherited;
    private bool _isTorn;

    public DescriptorTarget(int descriptor)
    {
        _descriptor = descriptor;
        _isInherited = Descriptor.IsInherited(descriptor);
    }

    public void Write(ReadOnlySpan<byte> lines)
    {
        if (!_isInherited)
            throw new IOException("it was closed when this process began");
        if (_isTorn)
            WriteAll(LineEnd);
        _isTorn = false;
        WriteAll(lines);
    }

    public void Dispose()
    {
        // The process's, not ours.
    }

    private void WriteAll(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            bytes = bytes[Descriptor.WriteSome(_descriptor, bytes)..];
            _isTorn = !bytes.IsEmpty;
        }
    }
}
