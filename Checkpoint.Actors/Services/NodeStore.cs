using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;

namespace Checkpoint.Actors.Node;

/// <summary>A loaded store, handed to the node that starts with it.</summary>
/// <param name="Directory">For <c>status</c>.</param>
/// <param name="Memory">Where the tables of <paramref name="Contents"/> are. The node keeps all its content there.</param>
public sealed record NodeStore(string Directory, ContentStore Store, StoreContents Contents, ContentMemory Memory);
