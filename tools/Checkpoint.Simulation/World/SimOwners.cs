using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// Every session of a schedule, and the judge of who owns what: one owner at a time, none deleted while its session lives and its host is in the view, none
/// left after its end, and none taken away within the lease that its session was told.
/// </summary>
public sealed class SimOwners(SimWorld world)
{
    private readonly List<SimSession> _sessions = [];
    private readonly Dictionary<(IncarnationId Incarnation, SectionId Section), SectionOwner> _owners = [];
    private readonly Dictionary<(IncarnationId Incarnation, SectionId Section), SectionOwner> _last = [];
    private readonly Dictionary<SimHost, long> _promisedUntil = [];

    /// <summary>Hosts that were left out, and whose sessions have lost a section for it.</summary>
    private readonly HashSet<SimHost> _deposed = [];

    /// <summary>Ephemeral sections that came about.</summary>
    public int Created { get; private set; }

    /// <summary>Deleted since a session ended; since a host was left out.</summary>
    public (int OfSessions, int OfHosts) Deleted { get; private set; }

    public void OnStarted(SimHost host)
    {
        for (var count = 0; count < world.Profile.Sessions; count++)
            Start(host);
    }

    public void OnOutput(SimHost host, MachineOutput output)
    {
        if (output is MachineOutput.Reply { Caller: SimSession session } && session.Host == host)
            session.OnOutput(output);
    }

    /// <summary>A session is told for how long it owns a section at least. It takes a tenth off for the drift of clocks, as the client does.</summary>
    public void OnConfirmed(SimSession session, QueryResult.OwnerFound found)
    {
        if (found.Lease > 0 && _deposed.Contains(session.Host)) // An answer that was long on its way promises no time.
            Fail("lease", $"{found.Owner} is confirmed after its host has lost its sections");
        _promisedUntil[session.Host] = Math.Max(_promisedUntil.GetValueOrDefault(session.Host), world.Time + (found.Lease * 9 / 10));
    }

    /// <summary>The first time that an update is applied anywhere.</summary>
    public void OnApplied(IncarnationId incarnation, LogEntry entry)
    {
        switch ((entry.Body as LogBody.Content)?.Op)
        {
            case ContentOp.CreateSection { Owner: { } owner } create:
                Created++;
                if (!_owners.TryAdd((incarnation, create.Id), owner))
                    Fail("two owners", $"{owner} and {_owners[(incarnation, create.Id)]} own {create.Id}");
                if (_last.TryGetValue((incarnation, create.Id), out var last) && owner.Fencing <= last.Fencing)
                    Fail("fencing", $"{owner} comes after {last}");
                if ((owner.View, owner.Sequence) != (entry.View, entry.Sequence))
                    Fail("fencing", $"{owner} was created by update {entry.Sequence} of view {entry.View}");
                _last[(incarnation, create.Id)] = owner;
                break;
            case ContentOp.DeleteEphemeral deleted:
                foreach (var id in deleted.Ids)
                    OnDeleted(incarnation, id, entry);
                break;
        }
    }

    /// <summary>Waits until all that is asked for is answered, then looks at what every host holds.</summary>
    public void CheckAtRest(IReadOnlyList<SimHost> hosts)
    {
        if (_sessions.Count == 0)
            return;
        if (!world.RunUntil(() => _sessions.TrueForAll(session => session.IsQuiet), 20 * Second))
            Fail("never answered", $"{_sessions.Count(session => !session.IsQuiet)} sessions still wait");
        world.RunUntil(world.Time + Second);
        foreach (var (host, replica) in hosts.SelectMany(host => host.Machine.Replicas.All.Select(replica => (host, replica))))
            foreach (var id in replica.Table!.Select(SectionsChosen.Any, 0))
                if (replica.Table!.Outline(id)?.Owner is { } owner && SessionOf(owner) is not { IsEnded: false, Host.IsAlive: true })
                    Fail("left behind", $"{host.Id} holds {id} of {replica.Name}, and {owner} is no more");
        foreach (var session in _sessions.Where(session => session is { IsEnded: false, Host.IsAlive: true }))
            foreach (var (checkpoint, section) in session.Created.Where(created => created.Checkpoint is { MayBeLost: false, WasDeletionAsked: false }))
                if (hosts.Any(host => host.Machine.Replicas.Peek(checkpoint.Incarnation)!.Table!.Outline(section)?.Owner?.Session != session.Id))
                    Fail("lost", $"{session.Id} lives on {session.Host.Id} and has lost {section} of {checkpoint}");
    }

    private void OnDeleted(IncarnationId incarnation, SectionId id, LogEntry entry)
    {
        if (!_owners.Remove((incarnation, id), out var owner))
            Fail("deleted twice", $"{id} by {entry}");
        else if (!world.Journal.Row(entry.View).Contains(owner.Host))
            OnDeposed(SessionOf(owner).Host);
        else if (SessionOf(owner).IsEnded)
            Deleted = (Deleted.OfSessions + 1, Deleted.OfHosts);
        else
            Fail("deleted too early", $"{owner} lives, and {entry} deletes {id}");
    }

    private void OnDeposed(SimHost host)
    {
        Deleted = (Deleted.OfSessions, Deleted.OfHosts + 1);
        _deposed.Add(host);
        if (host is { IsAlive: true, IsRetired: false } && world.Time < _promisedUntil.GetValueOrDefault(host))
            Fail("lease", $"a session of {host.Id} loses a section that was promised until {_promisedUntil[host] / Millisecond} ms");
    }

    private SimSession SessionOf(SectionOwner owner) => _sessions.Single(session => session.Id == owner.Session);

    /// <summary>Where one process dies, another one takes its place.</summary>
    private void Start(SimHost host)
    {
        var session = new SimSession(world, host);
        _sessions.Add(session);
        world.At(world.Random.Between(50, 500) * Millisecond, session.Run);
        world.At(world.Random.Between(500, 2500) * Millisecond, () =>
        {
            if (host.IsAlive && world.IsFaulty)
                Start(host);
        });
    }

    private void Fail(string property, string text) => world.Checker.Fail($"owners: {property}", text);
}
