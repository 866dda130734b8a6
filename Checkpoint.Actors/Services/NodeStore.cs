using Checkpoint.Actors.Saving;
using Checkpoint.Actors.Storage;

namespace Checkpoint.Actors.Node;

/// <summary>A store that has been read, for the one node that starts with it.</summary>
/// <param name="Directory">For <c>status</c>.</param>
/// <param name="Memory">Where the tables of <paramref name="Contents"/> are. The node keeps all its content there.</param>
public sealed record NodeStore(string Directory, ContentStore Store, StoreContents Contents, ContentMemory Memory);
