using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>On the EventStream: a host of the newest view is alive, and the protocol of that view is too old for this host.</summary>
internal sealed record OlderClusterRuns(View View);
