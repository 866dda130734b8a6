using System.Runtime.InteropServices;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Simulation;

/// <summary>The memory in which a host shows sections, within one process: read while the host works, stands still or is cut off.</summary>
public sealed class SimShown
{
    private readonly HeapMemory _memory;
    private readonly ShownReader _reader;
    private readonly Moment _moment = new();

    /// <param name="slots">Few, so that sections push each other out.</param>
    public SimShown(int slots = 8)
    {
        _memory = new HeapMemory(ShownLayout.BytesFor(slots));
        Sections = new ShownSections(_memory, slots);
        _reader = ShownReader.TryOpen(_memory, _moment)!;
    }

    public SafeBuffer Memory => _memory;

    public ShownSections Sections { get; }

    /// <param name="now">The host's monotonic clock.</param>
    public byte[]? TryRead(IncarnationId incarnation, SectionId id, long now, long offset = 0, long size = ReadElement.Whole) =>
        _reader.TryRead(incarnation, id.Bytes.Span, offset, size, _moment.At(now));

    private sealed class HeapMemory : SafeBuffer
    {
        public HeapMemory(long bytes)
            : base(ownsHandle: true)
        {
            unsafe
            {
                SetHandle((nint)NativeMemory.AllocZeroed((nuint)bytes));
            }

            Initialize((ulong)bytes);
        }

        protected override bool ReleaseHandle()
        {
            unsafe
            {
                NativeMemory.Free((void*)handle);
            }

            return true;
        }
    }

    private sealed class Moment : TimeProvider
    {
        private long _now;

        public override long TimestampFrequency => AisTime.NanosecondsPerSecond;

        public override long GetTimestamp() => _now;

        public Moment At(long now)
        {
            _now = now;
            return this;
        }
    }
}
