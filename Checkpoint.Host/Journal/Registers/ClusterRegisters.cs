using System.Text;
using Akka.Actor;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Host.Journal;

/// <summary>The sections of the <see cref="JournalCheckpoint"/>, through this host's agent. A call waits through a failover.</summary>
/// <param name="kept">How long an expiring value is kept.</param>
/// <param name="clock">The agent's: its timestamps are nanoseconds.</param>
public sealed class ClusterRegisters(Task<IActorRef> agent, TimeSpan kept, TimeProvider clock) : IRegisters
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly SessionId _session = new(Guid.NewGuid());

    /// <summary>A session's request numbers must reach the agent in order.</summary>
    private readonly Lock _gate = new();
    private ulong _number;

    public async Task<Register> ReadAsync(string key)
    {
        var id = new SectionId(key);
        var answer = await QueryAsync(new QueryBody.ReadSection(id, ReadElement.Whole)).ConfigureAwait(false);
        return RegisterOf(id, answer) ?? (answer.Status == AisStatus.NotExist
            ? new(default, (value, mayExpire) => WriteAsync(id, new ContentOp.CreateSection(id, EndOf(mayExpire), value), value))
            : throw Failure(answer, isUnwritten: true));
    }

    /// <summary>The keys whose values do not expire.</summary>
    /// <exception cref="RegisterException">No view serves.</exception>
    public async Task<IEnumerable<string>> KeysAsync()
    {
        var answer = await QueryAsync(new QueryBody.List(SectionsChosen.Forever, 0)).ConfigureAwait(false);
        return answer.Result is QueryResult.Listed listed ? listed.Ids.Select(id => Encoding.UTF8.GetString(id.Bytes.Span)) : throw Failure(answer, isUnwritten: true);
    }

    private static RegisterException Failure(IReply answer, bool isUnwritten) => new(
        $"the journal in the cluster answers {answer.Status}: {answer.Reason}",
        isUnwritten,
        new CheckpointException(answer.Status, answer.Reason));

    private long EndOf(bool mayExpire) => mayExpire ? AisTime.Now(clock) + AisTime.FromTimeSpan(kept) : AisTime.End;

    private async Task<QueryAnswer> QueryAsync(QueryBody body) =>
        (QueryAnswer)(await AskAsync((number, deadline) => new Query(number, JournalCheckpoint.Id, body, deadline)).ConfigureAwait(false)).Answer;

    private Register? RegisterOf(SectionId id, QueryAnswer answer) =>
        answer.Result is QueryResult.Read { Data: [var head, var content] } ? RegisterOf(id, content, SectionHead.Read(head.Span).Sequence) : null;

    /// <param name="sequence">
    /// The sequence of the update that wrote the content. With 0 the next write conflicts, and its caller reads again.
    /// </param>
    private Register RegisterOf(SectionId id, ReadOnlyMemory<byte> content, long sequence) =>
        new(content, (value, mayExpire) => WriteAsync(id, new ContentOp.IfUnchanged(sequence, new ContentOp.Set(id, value, EndOf(mayExpire))), value));

    /// <summary>A conditional write is safe to repeat. If an attempt timed out, the conflict may be with that attempt.</summary>
    private async Task<Register?> WriteAsync(SectionId id, ContentOp op, byte[] value)
    {
        var (answer, mayBeWritten) = await AskAsync((number, deadline) => new Change(number, JournalCheckpoint.Id, _session, 0, op, deadline)).ConfigureAwait(false);
        if (answer is ChangeAnswer { Status: AisStatus.Ok } done)
            return RegisterOf(id, value, done.Sequence);
        if (answer.Status is not (AisStatus.FailedOperation or AisStatus.Exist or AisStatus.NotExist))
            throw Failure(answer, isUnwritten: !mayBeWritten);
        if (!mayBeWritten)
            return null;
        var now = RegisterOf(id, await QueryAsync(new QueryBody.ReadSection(id, ReadElement.Whole)).ConfigureAwait(false));
        return now?.Value.Span.SequenceEqual(value) == true ? now : throw Failure(answer, isUnwritten: false);
    }

    private async Task<(IReply Answer, bool HadTimeout)> AskAsync(Func<ulong, long, AgentCommand> command)
    {
        var to = await agent.ConfigureAwait(false);
        var (deadline, hadTimeout) = (clock.GetTimestamp() + AisTime.FromTimeSpan(RequestTimeout), false);
        while (true)
        {
            Task<IReply> asked;
            lock (_gate)
                asked = to.Ask<IReply>(command(++_number, deadline), 2 * RequestTimeout);
            var answer = await asked.ConfigureAwait(false);
            hadTimeout |= answer.Status == AisStatus.Timeout;
            if (!answer.Status.IsTransient() || clock.GetTimestamp() >= deadline)
                return (answer, hadTimeout);
            await Task.Delay(Pause, clock).ConfigureAwait(false);
        }
    }
}
