using System.Text;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Transcripts;

/// <content>
/// What leaders and followers ask for.
/// <code>
///   term old is l/job at a       gives a name to the claim that a has in its log
///   as old CHANGE                the change carries that term, and is told its position      numbered CHANGE: the same without a term
///   barrier x at a               an empty transaction
///   catch up with x at a         peek x/s at a: the section as it is committed there
/// </code>
/// </content>
internal sealed partial class HostLanguage
{
    private readonly Dictionary<string, Term> _terms = [];
    private readonly HashSet<ulong> _numbered = [];
    private readonly HashSet<ulong> _peeks = [];

    private void NameTerm(string name, string claim, string host)
    {
        var (checkpoint, section) = Of(claim);
        var owner = _hosts.Running(host).Machine.Replicas.Find(checkpoint)!.Pending!.Outline(section)!.Value.Owner!;
        _terms[name] = new(section, owner.Fencing);
    }

    private (string Host, AgentCommand Command) LeaderCommandOf(string[] words, string line) => words switch
    {
        ["as", var term, .. var change] => Numbered(change, line, _terms[term]),
        ["numbered", .. var change] => Numbered(change, line, term: null),
        ["barrier", var name, "at", var host] => (host, Change($"{name}/s", host, _ => new ContentOp.Transaction([], []))),
        ["catch", "up", "with", var name, "at", var host] => (host, Query(Find(name), new CatchUp())),
        ["peek", var section, "at", var host] => (host, Peeking(section)),
        _ => throw new FormatException($"'{line}' is no command"),
    };

    private (string Host, AgentCommand Command) Numbered(string[] words, string line, Term? term)
    {
        var (host, command) = CommandOf(words, line);
        _numbered.Add(command.Number);
        return (host, (Change)command with { Term = term, WantsSequence = true });
    }

    private Query Peeking(string section)
    {
        var (checkpoint, id) = Of(section);
        var query = Query(checkpoint, new LookupLocal([new(id, 0, ReadElement.Whole)]));
        _peeks.Add(query.Number);
        return query;
    }

    /// <returns>Null for the answer to any other call.</returns>
    private string? LeaderOutcomeOf(IReply reply) => reply switch
    {
        ChangeAnswer { Status: AisStatus.Ok } answer when _numbered.Contains(reply.Number) => $"Ok, position {answer.Sequence}",
        QueryAnswer { Result: CaughtUp caughtUp } => caughtUp.IsUnlinked ? "Ok, unlinked" : "Ok",
        QueryAnswer { Result: QueryResult.Read { Data: [_, var data, ..] } } when _peeks.Contains(reply.Number) =>
            data.IsEmpty ? "absent" : Encoding.ASCII.GetString(data.Span),
        _ => null,
    };
}
