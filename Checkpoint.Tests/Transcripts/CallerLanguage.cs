using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Transcripts;

/// <summary>
/// The commands of a transcript about how a host asks the entity of one name, a line each. Hosts have names of one letter.
/// <code>
///   caller a b          a view of these hosts          view a b     another one
///   unlink              a program asks                 a says Ok    that host answers the question, with any status
/// </code>
/// </summary>
internal sealed class CallerLanguage : ITranscriptLanguage
{
    private const long Now = 0;

    private static readonly CheckpointName Name = new("x");

    private readonly EntityQuestions<string> _questions = new(new SessionId(new Guid(1, 0, 0, new byte[8])));
    private readonly List<string> _said = [];
    private HostId[] _hosts = [];
    private ulong _sent;

    public IReadOnlyList<string> Run(IEnumerable<string> lines)
    {
        _said.Clear();
        foreach (var line in lines)
            Run(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), line);
        return [.. _said];
    }

    private void Run(string[] words, string line)
    {
        switch (words)
        {
            case ["caller" or "view", .. var hosts]:
                _hosts = [.. hosts.Select(host => new HostId(host, 1))];
                _questions.AskAllAgain(Now);
                while (_questions.Take(Now, Tell) is { } copy)
                    Send(copy);
                break;
            case ["unlink"]:
                Send(_questions.Ask(new CheckpointProtocol.Unlink(Name, 1, 2_000 * TranscriptTime.Millisecond), line, Now)!);
                break;
            case [var host, "says", var status]:
                CheckpointReply reply = status == "Ok" ? new CheckpointProtocol.Done(_sent) : new CheckpointProtocol.Refused(_sent, Enum.Parse<AisStatus>(status), line);
                if (_questions.Accept(reply, new HostId(host, 1), _hosts) && _questions.Answered(reply, Now) is { } answer)
                    Tell(answer.Asker, answer.Reply);
                break;
            default:
                throw new FormatException($"'{line}' is no command");
        }
    }

    private void Send(CheckpointCommand command)
    {
        _sent = command.Number;
        var home = CheckpointHome.Of(Name, _hosts)!;
        _questions.SentTo(command, home);
        _said.Add($"{home.Address} is asked");
    }

    private void Tell(string call, CheckpointReply reply) => _said.Add($"{call}: {reply.Status}");
}
