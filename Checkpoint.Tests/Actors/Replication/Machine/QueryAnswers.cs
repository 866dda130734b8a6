using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

internal static class QueryAnswers
{
    /// <summary>What was read; a refusal fails the test.</summary>
    public static IReadOnlyList<ReadOnlyMemory<byte>> Data(this ReplicaAgentProtocol.QueryAnswer answer) => answer.As<QueryResult.Read>().Data;

    public static TResult As<TResult>(this ReplicaAgentProtocol.QueryAnswer answer)
        where TResult : QueryResult => Assert.IsType<TResult>(answer.Result);
}
