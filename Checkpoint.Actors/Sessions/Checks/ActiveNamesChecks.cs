using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>Keeps clients from ending the life of <see cref="ActiveNames.Checkpoint"/>, and from beginning it as something else.</summary>
internal static class ActiveNamesChecks
{
    /// <param name="name">Of the checkpoint that the command is about.</param>
    public static Refusal? Check(Command command, CheckpointName? name)
    {
        if (ActiveNames.Checkpoint.Equals(name) && command is Change { Op: ContentOp.Transaction { CreatesEphemeral: true } })
            return Refusal.Invalid("a transaction cannot claim a leadership");
        if (command is not (Open { Attributes: not null } or Unlink or SetRetention or RaiseLimits) || !ActiveNames.Checkpoint.Equals(name))
            return null;
        if (command is RaiseLimits)
            return new(AisStatus.Access, $"{name} belongs to the service, and its limits are fixed");
        if (command is not Open open)
            return new(AisStatus.Access, $"{name} belongs to the service and cannot be removed: it keeps the leaders' fencing numbers rising");
        return open.Attributes == ActiveNames.Attributes ? null : Refusal.Invalid($"{name} is the service's own, and has other attributes");
    }
}
