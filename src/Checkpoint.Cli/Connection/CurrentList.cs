using Checkpoint.Client;

namespace Checkpoint.Cli.Connection;

/// <summary>For commands that must not miss a checkpoint.</summary>
public static class CurrentList
{
    /// <summary>
    /// The checkpoints that have a name. A host knows all of them only while it serves, also before it has caught up on their content; this
    /// waits for that.
    /// </summary>
    public static Task<List<SessionProtocol.CheckpointRow>> ListCurrentAsync(this HostLink link, CancellationToken cancel) => link.CallAsync(
        async client =>
        {
            var view = await ServingViewAsync(client, cancel);
            var rows = await client.ListRowsAsync(cancel);
            return await ServingViewAsync(client, cancel) == view
                ? rows.Where(row => !row.Unlinked).ToList()
                : throw new CheckpointException(AisStatus.TryAgain, "the view changed while the checkpoints were listed");
        },
        cancel);

    private static async Task<long> ServingViewAsync(CheckpointClient client, CancellationToken cancel)
    {
        var status = await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        return status.Serving
            ? status.ViewNumber
            : throw new CheckpointException(AisStatus.TryAgain, $"{status.NodeName} does not serve, so its list of checkpoints may be incomplete");
    }
}
