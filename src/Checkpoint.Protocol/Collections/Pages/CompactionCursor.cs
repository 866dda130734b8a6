namespace Checkpoint.Protocol.Collections;

/// <summary>How far the compaction of a collection has come. The default value begins a pass. It is never stored.</summary>
/// <param name="SweptRank">The next entry of a sorted set that may be stale.</param>
/// <param name="MovedRank">The first entry whose leaf may have to move.</param>
/// <param name="HasMoved">This pass has moved a node.</param>
internal readonly record struct CompactionCursor(int SweptRank, int MovedRank, bool HasMoved);
