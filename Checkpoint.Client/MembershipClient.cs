using System.Runtime.CompilerServices;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>Which hosts and member relays are in the cluster.</summary>
public static class MembershipClient
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>The present members, as this client's host knows them, by rising id.</summary>
    /// <exception cref="ArgumentException">The client is a mock.</exception>
    public static async ValueTask<IReadOnlyList<ClusterMember>> GetMembersAsync(this ICheckpointClient client, CancellationToken cancel = default) =>
        MembersOf(await CallsOf(client).CallAsync<SessionProtocol.Members>(new SessionProtocol.GetMembers(0), cancel).ConfigureAwait(false));

    /// <summary>
    /// Yields the present members, and then each change. It continues across failovers and outages; what happened during those may come as
    /// one change.
    /// </summary>
    /// <exception cref="ArgumentException">The client is a mock.</exception>
    /// <exception cref="CheckpointException">BAD_HANDLE: the client was disposed of.</exception>
    public static async IAsyncEnumerable<MembershipChange> MembershipChangesAsync(this ICheckpointClient client, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var calls = CallsOf(client);
        var last = new MembershipChange(0, [], []);
        while (true)
        {
            var answer = await calls.RunAsync(calls.Make(new SessionProtocol.GetMembers(last.View), 2 * SessionProtocol.GetMembers.WaitMax), cancel).ConfigureAwait(false);
            if (answer.Status.IsOutage())
            {
                await Task.Delay(Pause, calls.Clock, cancel).ConfigureAwait(false);
                continue;
            }

            var members = CallDoor.Expect<SessionProtocol.Members>(answer);
            last = new(members.View, MembersOf(members), last.Members);
            if (last.Joined.Count + last.Left.Count > 0)
                yield return last;
        }
    }

    private static CallDoor CallsOf(ICheckpointClient client) => client.UnwrapOrThrow("The list of members").Calls;

    private static ClusterMember[] MembersOf(SessionProtocol.Members members) => [.. members.Rows.Select(row => new ClusterMember(row, row.Id == members.Self))];
}
