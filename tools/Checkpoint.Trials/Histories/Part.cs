namespace Checkpoint.Trials.Histories;

/// <summary>What one call does in one section.</summary>
/// <param name="Offset">Bytes from the section's start; a create, an overwrite and a delete have none.</param>
/// <param name="Data">What is written, or what was read.</param>
/// <param name="Size">Bytes that a read asked for; it brings fewer at the section's end.</param>
public sealed record Part(string Section, int Offset, byte[] Data, int Size = int.MaxValue);
