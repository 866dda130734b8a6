namespace Checkpoint;

/// <summary>One element of a vector write; an element without data changes nothing.</summary>
/// <param name="Offset">Bytes from the section's start; 0 or above.</param>
public sealed record WriteElement(SectionId Id, long Offset, ReadOnlyMemory<byte> Data);
