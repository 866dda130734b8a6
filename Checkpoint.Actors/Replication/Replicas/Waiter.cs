using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>A request that is answered when an entry of a log is stable.</summary>
/// <param name="Result">What it is told then.</param>
/// <param name="Since">When it was put into the log, by the monotonic clock.</param>
internal readonly record struct Waiter(long Sequence, HostRequest Request, ContentResult Result, long Since);
