using Checkpoint.Protocol;

namespace Checkpoint.Actors;

/// <summary>Leads from the sessions to the host's sender, which only <c>checkpointd</c> has.</summary>
internal sealed class MirrorJoins
{
    /// <summary>A refusal fails the task with <see cref="CheckpointException"/>.</summary>
    public Func<MirrorProtocol.JoinMirror, Task<MirrorProtocol.JoinAccepted>> AcceptAsync { get; set; } = _ =>
        Task.FromException<MirrorProtocol.JoinAccepted>(new CheckpointException(AisStatus.NotSupported, "an embedded host sends to no mirror"));
}
