using Akka.Actor;
using Akka.Hosting;
using Checkpoint;
using Checkpoint.Client;

namespace Charging;

/// <summary>Counts the units of each session, and bills a session that has been idle. Each term of a leader has a new one.</summary>
internal sealed class Charger : ReceiveActor, IWithTimers
{
    private static readonly SectionId Total = "all-sessions";

    public Charger(LeaderState<Usage> state, TimeSpan idle)
    {
        var clock = Context.System.Scheduler;
        Console.WriteLine($"active since {clock.Now:O} in term {state.Term.Fencing}");
        foreach (var (id, usage) in state) // It has every write that a former leader has acknowledged.
            StartTimer(id, usage);

        Receive<Charge>(charge => { ChargeAsync(charge).PipeTo(Sender); }); // The next request does not wait for the hosts.
        Receive<SectionId>(id =>
        {
            var session = Get(id);
            var units = session.Used - session.Billed;
            if (session.Due is not null) // If this write is lost, the term ends, and the next leader starts the timer again.
                _ = state.CommitAsync((id, session.Bill(units)), (Total, Get(Total).Bill(units)));
        });

        async Task<Usage> ChargeAsync(Charge charge)
        {
            var session = Get(charge.Session);
            if (charge.Number == session.Requests + 1) // A repeated request is only answered.
            {
                session = session.Add(charge.Units) with { Due = clock.Now + idle };
                _ = state.CommitAsync((charge.Session, session), (Total, Get(Total).Add(charge.Units)));
                StartTimer(charge.Session, session);
            }

            await state.SavedAsync();
            return session;
        }

        Usage Get(SectionId id) => state.Get(id) ?? Usage.None;

        void StartTimer(SectionId id, Usage usage)
        {
            if (usage.Due - clock.Now is { } left)
                Timers.StartSingleTimer(id, id, left > TimeSpan.Zero ? left : TimeSpan.Zero);
        }
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Each instance keeps a copy of the checkpoint, and the leader runs this actor as /user/charging.</summary>
    public static void AddTo(AkkaConfigurationBuilder akka, TimeSpan idle) => akka.WithReplicatedState<Usage>(
        "charging", UsageJson.Default.Usage, state => Props.Create(() => new Charger(state, idle)), new() { MaxSections = 1_000_000 });
}
