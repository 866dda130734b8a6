using System.Buffers.Binary;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// Clients that count in one section: each reads the number, and sets the next one if nobody has changed the section since. The judge: the number goes up
/// by one with each update, and whoever was told that his increment is done has made that update.
/// </summary>
public sealed class SimCounters(SimWorld world)
{
    private static readonly SectionId Section = new("count");

    private readonly List<Client> _clients = [];
    private readonly Dictionary<IncarnationId, List<(SessionId Writer, ulong Number)>> _counted = [];

    /// <summary>Increments that were made; those that another one had overtaken.</summary>
    public (int Made, int Refused) Told { get; private set; }

    public void OnStarted(SimHost host)
    {
        for (var count = 0; count < world.Profile.Counters; count++)
        {
            var client = new Client(this, world, host);
            _clients.Add(client);
            world.At(world.Random.Between(50, 500) * Millisecond, client.Run);
        }
    }

    public void OnOutput(SimHost host, MachineOutput output)
    {
        foreach (var client in _clients)
            if (client.Host == host)
                client.OnOutput(output);
    }

    /// <summary>The first time that an update is applied anywhere.</summary>
    public void OnApplied(IncarnationId incarnation, LogEntry entry)
    {
        if (entry.Body is not LogBody.Content { Op: ContentOp.CreateSection or ContentOp.Overwrite } content)
            return;
        var (id, data) = content.Op is ContentOp.CreateSection create ? (create.Id, create.Data) : (((ContentOp.Overwrite)content.Op).Id, ((ContentOp.Overwrite)content.Op).Data);
        if (!id.Equals(Section))
            return;
        if (!_counted.TryGetValue(incarnation, out var counted))
            _counted.Add(incarnation, counted = []);
        var number = BinaryPrimitives.ReadInt32LittleEndian(data.Span);
        if (number != counted.Count)
            throw new SimViolation($"counters: lost increment: update {entry.Sequence} makes it {number} after {counted.Count - 1} (seed {world.Seed})");
        counted.Add((content.Writer, content.Number));
    }

    private void Done(Client client, IncarnationId incarnation, int number, ulong request, AisStatus status)
    {
        Told = (Told.Made + (status == AisStatus.Ok ? 1 : 0), Told.Refused + (status == AisStatus.FailedOperation ? 1 : 0));
        if (status == AisStatus.Ok && _counted[incarnation][number] != (client.Session, request))
            throw new SimViolation($"counters: {client.Session} was told that it has made {number}, and another one has (seed {world.Seed})");
    }

    private sealed class Client(SimCounters counters, SimWorld world, SimHost host)
    {
        private ulong _number;
        private (IncarnationId Incarnation, int Value)? _asked;

        public SimHost Host => host;

        public SessionId Session { get; } = new(world.Random.Guid());

        public void Run()
        {
            if (!host.IsAlive || !world.IsFaulty)
                return;
            var live = world.Checker.Checkpoints.FirstOrDefault(checkpoint => checkpoint is { IsCreated: true, WasDeletionAsked: false, IsSynchronous: true });
            if (live is null)
                world.At(50 * Millisecond, Run);
            else
                Ask(live.Incarnation, null, new ReplicaAgentProtocol.Query(++_number, live.Incarnation, new QueryBody.ReadSection(Section, ReadElement.Whole), Deadline()));
        }

        public void OnOutput(MachineOutput output)
        {
            if (output is not MachineOutput.Reply reply || reply.Caller != this || reply.Message.Number != _number || _asked is not { } asked)
                return;
            if (reply.Message is ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.Read read })
                Change(asked.Incarnation, BinaryPrimitives.ReadInt32LittleEndian(read.Data[1].Span) + 1, SectionHead.Read(read.Data[0].Span).Sequence);
            else if (reply.Message is ReplicaAgentProtocol.QueryAnswer { Status: AisStatus.NotExist })
                Change(asked.Incarnation, 0, null);
            else
            {
                if (reply.Message is ReplicaAgentProtocol.ChangeAnswer)
                    counters.Done(this, asked.Incarnation, asked.Value, _number, reply.Message.Status);
                world.At(world.Random.Between(1, 30) * Millisecond, Run);
            }
        }

        /// <param name="read">The section's position; null: it is to be created.</param>
        private void Change(IncarnationId incarnation, int value, long? read)
        {
            var data = BitConverter.GetBytes(value);
            ContentOp set = new ContentOp.Set(Section, data, ContentOp.Set.Kept);
            var change = read is not { } sequence
                ? new ContentOp.CreateSection(Section, AisTime.End, data)
                : world.Profile.CountsWithoutCondition ? set : new ContentOp.IfUnchanged(sequence, set);
            world.At(0, () => Ask(incarnation, value, new ReplicaAgentProtocol.Change(++_number, incarnation, Session, 0, change, Deadline())));
        }

        private void Ask(IncarnationId incarnation, int? value, ReplicaAgentProtocol.AgentCommand command)
        {
            _asked = (incarnation, value ?? 0);
            if (host.IsAlive)
                world.Step(host, new MachineInput.Local(command, this));
        }

        private long Deadline() => host.ClockAt(world.Time) + (world.Random.Between(300, 2500) * Millisecond);
    }
}
