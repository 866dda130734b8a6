using Akka.Actor;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Views.ViewJournalProtocol;

namespace Checkpoint.Actors.Node;

/// <summary>The views in the journal, for a host whose agent does not run yet.</summary>
public static class JournalViews
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>A journal that is away is read again until it answers.</summary>
    /// <returns>Oldest first.</returns>
    /// <exception cref="OperationCanceledException">It has not answered by then.</exception>
    /// <exception cref="NewerProtocolException">This release is too old for one of them.</exception>
    public static async Task<IReadOnlyList<View>> ReadAsync(ActorSystem system, TimeSpan lookTimeout, TimeProvider clock, CancellationToken stop)
    {
        var journal = system.ActorOf(ViewJournal.Props(lookTimeout));
        try
        {
            while (true)
            {
                if (await journal.Ask<object>(Read.Instance, Timeout.InfiniteTimeSpan, stop) is Rows { Kept: var rows })
                    return [.. rows.Select(row => ViewCodec.ProtocolOf(row.Encoded.Span) is > HostProtocol.Version and var newer
                        ? throw new NewerProtocolException(newer)
                        : ViewCodec.Decode(row.Encoded))];
                await Task.Delay(Pause, clock, stop);
            }
        }
        finally
        {
            system.Stop(journal);
        }
    }
}
