using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Client.Connection;

/// <summary>Which public method has made a request, and for which checkpoint. A span is named after both.</summary>
internal static class PublicCalls
{
    /// <returns>Null for a request that no public method makes by itself, such as the library's own polling.</returns>
    public static string? MethodOf(Call call)
    {
        var method = call.Command switch
        {
            Change change => MethodOf(change.Op),
            LookupLocal => null,
            ReadSection => nameof(ICheckpoint.ReadSectionAsync),
            Read => nameof(ICheckpoint.ReadAsync),
            Open { Attributes: null } => nameof(ICheckpointClient.OpenAsync),
            Open => nameof(ICheckpointClient.OpenOrCreateAsync),
            Close => nameof(ICheckpoint.CloseAsync),
            Track { On: true } => nameof(ICheckpoint.ChangesAsync),
            Synchronize => nameof(ICheckpoint.SynchronizeAsync),
            GetStatus => nameof(ICheckpoint.GetStatusAsync),
            SetRetention => nameof(ICheckpoint.SetRetentionAsync),
            RaiseLimits => nameof(ICheckpoint.RaiseLimitsAsync),
            SetActiveReplica => nameof(ICheckpoint.SetActiveReplicaAsync),
            Unlink => nameof(ICheckpointClient.UnlinkAsync),
            ListCheckpoints => nameof(ICheckpointClient.ListAsync),
            ShowCheckpoint when call.Expected == AisStatus.Ok => nameof(ICheckpointClient.DescribeAsync),
            Drain => nameof(ICheckpointClient.DrainAsync),
            ReadStale => "ReadStaleAsync",
            GetMembers { After: 0 } => "GetMembersAsync",
            _ => null,
        };
        return method is null || call.Expected == AisStatus.Ok ? method : $"Try{method}";
    }

    public static CheckpointName? CheckpointOf(Call call, ClientConnection connection) => call.Command switch
    {
        Open open => open.Name,
        Unlink unlink => unlink.Name,
        ShowCheckpoint show => show.Name,
        ReadStale read => read.Name,
        _ => connection.NameOf(call.Handle),
    };

    private static string? MethodOf(ContentOp op) => op switch
    {
        ContentOp.IfUnchanged conditional => MethodOf(conditional.Change),
        ContentOp.Set => nameof(ICheckpoint.SetAsync),
        ContentOp.Overwrite => nameof(ICheckpoint.OverwriteAsync),
        ContentOp.Write => nameof(ICheckpoint.WriteAsync),
        ContentOp.Transaction => nameof(ICheckpoint.CommitAsync),
        ContentOp.CreateSection { Owner: null } => nameof(ICheckpoint.CreateSectionAsync),
        ContentOp.CreateSection => nameof(ICheckpoint.CreateEphemeralSectionAsync),
        ContentOp.DeleteSection => nameof(ICheckpoint.DeleteSectionAsync),
        ContentOp.SetExpiration => nameof(ICheckpoint.SetExpirationAsync),
        _ => null,
    };
}
