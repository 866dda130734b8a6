namespace Checkpoint.Protocol;

/// <summary>What of a checkpoint is in the file.</summary>
/// <param name="Bytes">Of all sections.</param>
/// <param name="Corrupted">Sections whose content is lost: they are left out.</param>
/// <param name="Ephemeral">Sections that belong to a program that runs: they are left out, since a copy would outlive it.</param>
/// <param name="Created">Nanoseconds since 1970 UTC.</param>
internal sealed record ExportedCheckpoint(CheckpointName Name, int Sections, long Bytes, int Corrupted, int Ephemeral, long Created);
