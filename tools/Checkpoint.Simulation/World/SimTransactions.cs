using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// Clients that move coins between accounts by transactions. An account without coins does not exist, and the first client that finds
/// none makes the coins. The checks: every update and every lookup has all coins, an acknowledged transaction was applied and a refused
/// one was not, a lookup sees what was acknowledged before it, and each new account has a higher fencing number.
/// </summary>
public sealed class SimTransactions(SimWorld world)
{
    private const byte Coins = 3;
    private static readonly SectionId[] Accounts = [new("t0"), new("t1"), new("t2"), new("t3")];

    private readonly Dictionary<IncarnationId, Ledger> _ledgers = [];

    /// <summary>Transactions that were committed, and those whose condition failed.</summary>
    public (int Made, int Refused) Told { get; private set; }

    public void OnStarted(SimHost host)
    {
        for (var count = 0; count < world.Profile.Transactors; count++)
            world.At(world.Random.Between(50, 500) * Millisecond, new Client(this, world, host).Run);
    }

    public static void OnOutput(MachineOutput output)
    {
        if (output is MachineOutput.Reply { Caller: Client client } reply)
            client.OnReply(reply.Message);
    }

    /// <summary>The first time that an update is applied anywhere.</summary>
    public void OnApplied(IncarnationId incarnation, LogEntry entry)
    {
        if (entry.Body is not LogBody.Content { Op: ContentOp.Transaction transaction } content)
            return;
        var ledger = _ledgers[incarnation];
        foreach (var change in transaction.Changes)
        {
            var id = SectionOps.IdsOf(change).Single();
            ledger.Balances[id] = SectionOps.ContentOf(change)?.Data.Span[0] ?? 0;
            if (change is ContentOp.CreateSection)
                ledger.Creations.Add((id, entry.Sequence));
        }

        Check(ledger.Balances.Values.Sum() == Coins, $"update {entry.Sequence} has lost or made a coin");
        Check(ledger.Outcomes.TryAdd((content.Writer, content.Number), entry.Sequence),
            $"update {entry.Sequence} was refused or applied before");
    }

    private void OnFound(Ledger ledger, FoundSection[] found, long acknowledged)
    {
        var newest = Math.Max(0, found.Max(account => account.Facts.Sequence));
        Check(newest >= acknowledged, $"a lookup has missed update {acknowledged}");
        Check(newest == 0 || found.Sum(BalanceOf) == Coins, "a lookup is torn");
        foreach (var (id, (facts, _)) in Accounts.Zip(found).Where(pair => BalanceOf(pair.Second) > 0))
        {
            var created = ledger.Creations.Last(creation => creation.Id == id && creation.Sequence <= facts.Sequence).Sequence;
            Check(
                ledger.Fencing.All(other => other.Key.CompareTo(created) == other.Value.CompareTo(facts.Tag.Fencing)),
                $"the fencing number of update {created} is out of order");
            ledger.Fencing[created] = facts.Tag.Fencing;
        }
    }

    private void OnAnswered(Ledger ledger, (SessionId, ulong) request, AisStatus status)
    {
        Told = (Told.Made + (status == AisStatus.Ok ? 1 : 0), Told.Refused + (status == AisStatus.FailedOperation ? 1 : 0));
        if (status is AisStatus.FailedOperation or AisStatus.TryAgain)
            Check(ledger.Outcomes.TryAdd(request, 0), "a refused transaction was applied");
        if (status != AisStatus.Ok)
            return;
        Check(ledger.Outcomes.TryGetValue(request, out var sequence), "an acknowledged transaction was not applied");
        ledger.Acknowledged = Math.Max(ledger.Acknowledged, sequence);
    }

    private static int BalanceOf(FoundSection account) => account.Data.Span is [var coins] ? coins : 0;

    private void Check(bool holds, string otherwise)
    {
        if (!holds)
            throw new SimViolation($"transactions: {otherwise} (seed {world.Seed})");
    }

    private sealed class Ledger
    {
        public Dictionary<SectionId, int> Balances { get; } = [];

        public List<(SectionId Id, long Sequence)> Creations { get; } = [];

        /// <summary>By the sequence of the creation.</summary>
        public Dictionary<long, long> Fencing { get; } = [];

        /// <summary>The sequence of each request; 0 if it was refused.</summary>
        public Dictionary<(SessionId, ulong), long> Outcomes { get; } = [];

        public long Acknowledged { get; set; }
    }

    private sealed class Client(SimTransactions all, SimWorld world, SimHost host)
    {
        private readonly SessionId _session = new(world.Random.Guid());
        private ulong _number;
        private IncarnationId _incarnation;
        private long _acknowledged;

        private long Deadline => host.ClockAt(world.Time) + (world.Random.Between(300, 2500) * Millisecond);

        public void Run()
        {
            if (!host.IsAlive || !world.IsFaulty)
                return;
            if (world.Checker.Checkpoints.FirstOrDefault(one => one is { IsCreated: true, WasDeletionAsked: false, IsSynchronous: true })
                is not { } live)
            {
                world.At(50 * Millisecond, Run);
                return;
            }

            all._ledgers.TryAdd(_incarnation = live.Incarnation, new());
            _acknowledged = all._ledgers[_incarnation].Acknowledged;
            var lookup = new QueryBody.Lookup([.. Accounts.Select(id => new ReadElement(id, 0, ReadElement.Whole))]);
            Ask(new ReplicaAgentProtocol.Query(++_number, _incarnation, lookup, Deadline));
        }

        public void OnReply(ReplicaAgentProtocol.IReply reply)
        {
            if (reply is ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.Read read })
            {
                var found = FoundSection.AllOf(read.Data);
                all.OnFound(all._ledgers[_incarnation], found, _acknowledged);
                var move = Move(found) with { AsksPriority = world.Random.Chance(0.2) };
                world.At(0, () => Ask(new ReplicaAgentProtocol.Change(++_number, _incarnation, _session, 0, move, Deadline)));
                return;
            }

            if (reply is ReplicaAgentProtocol.ChangeAnswer)
                all.OnAnswered(all._ledgers[_incarnation], (_session, _number), reply.Status);
            world.At(world.Random.Between(1, 30) * Millisecond, Run);
        }

        private ContentOp.Transaction Move(FoundSection[] found)
        {
            var indexes = Enumerable.Range(0, Accounts.Length).ToList();
            if (indexes.FindAll(index => BalanceOf(found[index]) > 0) is not [_, ..] rich)
                return new(indexes.ConvertAll(Unchanged), [Add(0, Coins)]);
            var from = rich[world.Random.Below(rich.Count)];
            var to = (from + 1 + world.Random.Below(Accounts.Length - 1)) % Accounts.Length;
            return new(world.Profile.CountsWithoutCondition ? [] : [Unchanged(from), Unchanged(to)], [Add(from, -1), Add(to, 1)]);

            SectionCondition Unchanged(int index) => new(Accounts[index], found[index].Facts.Sequence);

            ContentOp Add(int index, int coins) => BalanceOf(found[index]) + coins is > 0 and var balance
                ? new ContentOp.Set(Accounts[index], new[] { (byte)balance }, AisTime.End) { Tag = new(0, SectionTag.Kept) }
                : new ContentOp.DeleteSection(Accounts[index]);
        }

        private void Ask(ReplicaAgentProtocol.AgentCommand command)
        {
            if (host.IsAlive)
                world.Step(host, new MachineInput.Local(command, this));
        }
    }
}
