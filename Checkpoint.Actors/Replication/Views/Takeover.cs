using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// How long this host's clients were without each host that went without leaving, if the newest view has left any out.
/// <code>
///   last word of that host --found--> nobody hears it --decided--> a view without it adopted --no lease of the old view is left--> --started--> it serves
/// </code>
/// </summary>
internal sealed class Takeover(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats)
{
    private readonly List<Missed> _missed = [];

    /// <summary>This host has adopted a view: does it leave any out that were heard? Those of a view that never served are missed still.</summary>
    public void OnAdopted(View view)
    {
        foreach (var host in view.Previous)
            if (!view.Contains(host) && heartbeats.Known(host) is { SaidAt: not long.MinValue } peer && _missed.All(known => known.Host != host))
                _missed.Add(new Missed(host, peer.SaidAt, Math.Min(heartbeats.LostAt(peer), context.Now), context.Now));
    }

    /// <returns>For the line that says so; empty when nobody was left out.</returns>
    public string OnStarted()
    {
        var text = "";
        foreach (var (host, heardAt, foundAt, decidedAt) in _missed.Where(missed => heartbeats.Known(missed.Host)?.HasLeft != true))
        {
            var (decided, started) = (decidedAt - heardAt, context.Now - decidedAt);
            context.Decided.Record(decided);
            context.Started.Record(started);
            var row = new SessionProtocol.TakeoverRow(
                keeper.Number, host, context.Wall - (context.Now - heardAt), Math.Max(0, foundAt - heardAt), decided, keeper.MayServeSince - heardAt, decided + started);
            context.Takeovers.Add(row, heardAt);
            var leased = row.Leased is { } over ? $", leased {Milliseconds(over)}" : "";
            text += $", {Milliseconds(row.Served)} ms after the last message from {host} (found {Milliseconds(row.Found)}, decided {Milliseconds(decided)}{leased})";
        }

        _missed.Clear();
        return text;
    }

    private static long Milliseconds(long nanoseconds) => nanoseconds / AisTime.NanosecondsPerMillisecond;

    private readonly record struct Missed(HostId Host, long HeardAt, long FoundAt, long DecidedAt);
}
