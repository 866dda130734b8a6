using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Leaders;

/// <summary>One session that tries once to claim the leadership. Its end deletes the claim.</summary>
internal sealed class SimClaim(SimWorld world, SimHost host, IncarnationId claims)
{
    private static readonly SectionId Leadership = ActiveNames.SectionOf("job");

    private readonly SessionId _session = world.Random.Session(isRelayed: false);
    private readonly OwnedSections _owned = new();
    private ulong _number;

    public bool IsEnded { get; private set; }

    /// <summary>It has no answer to expect any more.</summary>
    public bool IsOver => IsEnded || !host.IsAlive;

    /// <summary>Nothing has happened that may take a granted claim away.</summary>
    public bool MustHold => !IsOver && world.Journal.Newest!.Contains(host.Id) && SimChecker.Holds(host, claims);

    private SessionNow Now => new(host.ClockAt(world.Time));

    public static void OnOutput(MachineOutput output)
    {
        if (output is MachineOutput.Reply { Caller: Action<IReply> answered } reply)
            answered(reply.Message);
    }

    public void Begin(Action<Term> elected)
    {
        _owned.Add(claims);
        var create = ContentOp.CreateSection.Ephemeral(Leadership, new byte[1]);
        Ask(new Change(++_number, claims, _session, 0, create, Now.After(Second)), reply =>
        {
            if (reply.Status == AisStatus.Ok)
                Confirm(elected);
            else if (reply.Status == AisStatus.Timeout)
                End();
            else
                IsEnded = true;
        });
    }

    public void End()
    {
        if (IsEnded)
            return;
        IsEnded = true;
        _owned.End();
        Delete();
    }

    private Query FindOwner() => new(++_number, claims, new QueryBody.FindOwner(Leadership), Now.After(Second));

    private void Confirm(Action<Term> elected) => Ask(FindOwner(), reply =>
    {
        if (reply is QueryAnswer { Result: QueryResult.OwnerFound { Owner: var owner } } && owner.Session == _session && !IsEnded)
            elected(new(Leadership, owner.Fencing));
        else
            End();
    });

    private void Delete()
    {
        List<SessionEffect> effects = [];
        _owned.Proceed(_session, () => ++_number, Now, effects);
        foreach (var effect in effects.Cast<SessionEffect.ToAgent>())
            Ask(effect.Command, reply => _owned.Answered(reply, Now));
        if (!_owned.IsDeleted && host.IsAlive)
            world.At(20 * Millisecond, Delete);
    }

    private void Ask(AgentCommand command, Action<IReply> answered)
    {
        Action<IReply> afterTheStep = reply => world.At(0, () => answered(reply));
        world.Step(host, new MachineInput.Local(command, afterTheStep));
    }
}
