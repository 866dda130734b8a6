namespace Checkpoint.Trials.Promises;

/// <summary>What one host tells of one checkpoint.</summary>
/// <param name="Sections">As they are read there, by id.</param>
/// <param name="Counts">By the checkpoint's status, and by the host's list of what it holds itself.</param>
public sealed record HostCopy(string Host, IReadOnlyDictionary<string, byte[]> Sections, IReadOnlyList<(int Sections, long Bytes)> Counts);
