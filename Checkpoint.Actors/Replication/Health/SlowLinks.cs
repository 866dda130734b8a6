using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Raises an alarm for the links that were too slow in half of the recent periods, so also for one that loses packets.</summary>
internal sealed class SlowLinks(MachineContext context, Heartbeats heartbeats, LinkDelays delays)
{
    public const string FarAwayAdvice = "If a host is far away on purpose, run a mirror there instead, or raise checkpoint.replication.delay-max on all hosts";

    private const int PeriodsKept = 30;

    /// <summary>For each recent period, the links that were too slow.</summary>
    private readonly Queue<List<LinkDelay>> _history = new();

    public Alarm? Alarm { get; private set; }

    public void OnPeriod()
    {
        _history.Enqueue([.. delays.Links.Where(link => link.Delay > context.Options.Health.DelayMax)]);
        if (_history.Count > PeriodsKept)
            _history.Dequeue();

        // A host that does not answer at all is reported as missing.
        var links = delays.Links.Where(link => heartbeats.IsHeard(link.One) && heartbeats.IsHeard(link.Other));
        var slow = links.Select(TextIfSlow).OfType<string>().ToList();
        Alarm = slow.Count == 0 ? null : new(
            Alarm.LinkSlow,
            $"commits are slow, because the round trip takes {string.Join(", and ", slow)}",
            $"check the network and the load of these hosts. {FarAwayAdvice}",
            []);
    }

    private string? TextIfSlow(LinkDelay link)
    {
        var slow = _history.SelectMany(period => period).Where(past => past.Has(link.One) && past.Has(link.Other)).ToList();
        return slow.Count < PeriodsKept / 2 ? null : $"{LinkDelays.TextOf(slow[^1].Delay)} between {link.One.Address} and {link.Other.Address}";
    }
}
