using System.Globalization;
using System.Text;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Transcripts;

/// <summary>
/// The commands of a transcript about the commit queue of one Redis database, a line each. Connections have names of one letter. What they
/// send in a row arrives in one round. The queue's requests are numbered, and wait until the transcript answers them.
/// <code>
///   queue                     its timeout is 3 s             a: INCR n; 20 times GET n     a pipeline; x*9 stands for nine x
///   a reads k                 a GET on its own               a flushes                     it waits as FLUSHDB does
///   answer 1                  as the content has it          answer 1 TryAgain             with that status, and nothing is applied
///   other writes k 5          another host commits that      other holds k                 it has an uncommitted update of k
///   a closes                  wait 300                       limit 500                     bytes of memory
///   lease lost      lease back      cut off      checkpoint closed      reads take 1
///   other runs RPUSH q x      another host commits that      other asks q 3                its waiter has lost three elements of q
///   apply 1                   that commit, whose answer is still on its way
///   tracking lost             updates are not told           tracking back                 the queue hears of the gap
///   a stalls                  its unread replies fill the buffers, until its wait for room is answered
///   list 1 k l                that listing has found these keys
///   s: INCR n                 the commands of the connection s count as scripts
///   sweep                     the queue looks for clients that have given up
/// </code>
/// </summary>
internal sealed class QueueLanguage : ITranscriptLanguage
{
    private const int BufferBytes = 1 << 20;

    private static readonly Caller User = new("user", MayWrite: true, Scripts: null!, new(MayPublish: false, IsSelected: true, (_, _) => 0));

    private readonly QueueHost _host = new();
    private readonly Dictionary<string, CommandSource> _connections = [];
    private readonly HashSet<string> _closed = [];
    private readonly List<QueueEffect> _requests = [];
    private readonly List<string> _said = [];
    private readonly Dictionary<string, Work> _blocked = [];

    private VerifiedQueue Queue => field ??= new(_host, TimeSpan.FromSeconds(3));

    public IReadOnlyList<string> Run(IEnumerable<string> lines)
    {
        _said.Clear();
        foreach (var line in lines)
        {
            if (line.Split(": ") is [var connection, var pipeline])
            {
                Send(connection, pipeline);
                continue;
            }

            Proceed();
            Run(line.Split(' '), line);
        }

        Proceed();
        return [.. _said];
    }

    private static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);

    private static byte[] BytesOf(string word) => Encoding.ASCII.GetBytes(word.Split('*') is [[var letter], var count] ? new(letter, Number(count)) : word);

    private static string TextOf(ReadOnlyMemory<byte> bytes) => bytes.Length > 20 ? $"({bytes.Length} bytes)" : Encoding.ASCII.GetString(bytes.Span);

    private static string TextOf(Reply reply) => reply switch
    {
        Reply.Status status => status.Text,
        Reply.Error error => error.Text,
        Reply.Number number => $"{number.Value}",
        Reply.Bulk bulk => TextOf(bulk.Bytes),
        Reply.List list => $"[{string.Join(' ', list.Items.Select(TextOf))}]",
        Reply.Several => "no reply",
        _ => "nil",
    };

    private static string TextOf(ContentOp.Transaction transaction)
    {
        var changes = transaction.Changes.Select(change => change switch
        {
            ContentOp.Set { Tag.Type: (byte)KeyType.Text } text => $"{text.Id}={TextOf(text.Data)}",
            ContentOp.Set set => $"{set.Id} of length {CollectionValue.Open(set.Tag.Type, set.Data).Count}",
            ContentOp.Patch patch => $"a patch of {patch.Id}{(patch.TruncatedSize is { } size ? $" to {size >> 10} KiB" : "")}",
            _ => "a deletion",
        });
        var conditions = transaction.Conditions.Count == 0 ? "" : $" if unchanged {string.Join(' ', transaction.Conditions.Select(one => one.Id))}";
        var time = transaction.RetryTime > 0 ? $" for {transaction.RetryTime / TranscriptTime.Millisecond} ms" : "";
        return $"{Shorten([.. changes.DefaultIfEmpty("nothing")])}{conditions}{(transaction.AsksPriority ? ", with priority" : "")}{time}";
    }

    private static string Shorten(List<string> items) => items.Count > 4 ? $"{items[0]} ... {items[^1]} ({items.Count})" : string.Join("; ", items);

    private void Run(string[] words, string line)
    {
        switch (words)
        {
            case ["queue"]:
                break;
            case [var connection, "reads", var key]:
                Queue.Add(new(BodyOf(["GET", key]), SourceOf(connection), _host.Now, finished: null) { IsQueued = false });
                break;
            case [var connection, "flushes"]:
                Queue.Add(new(_ => Reply.Ok, SourceOf(connection), _host.Now, finished: null) { AwaitsCommits = true });
                break;
            case [var connection, "closes"]:
                Close(connection);
                break;
            case ["answer", var number, .. var status]:
                Step(AnswerTo(_requests[Number(number) - 1], status is [var name] ? Enum.Parse<AisStatus>(name) : null));
                break;
            case [var connection, "stalls"]:
                SourceOf(connection).Buffers.AddUnsent(2 * BufferBytes);
                break;
            case ["list", var number, .. var keys]:
                AnswerListing((QueueEffect.Wait)_requests[Number(number) - 1], keys);
                break;
            case ["apply", var number]:
                _host.Apply(((QueueEffect.Commit)_requests[Number(number) - 1]).Transaction);
                break;
            case ["other", "writes", var key, var value]:
                _host.Pending.Remove(key);
                _host.Apply(new ContentOp.Set(key, BytesOf(value), AisTime.End));
                break;
            case ["other", "runs", .. var command]:
                RunElsewhere(command);
                break;
            case ["other", "asks", var key, var losses]:
                Step(new QueueInput.TurnAsked(key, Number(losses)));
                break;
            case ["sweep"]:
                Step(new QueueInput.Sweep());
                break;
            case ["tracking", "lost"]:
                _host.IsTracked = false;
                break;
            case ["tracking", "back"]:
                _host.IsTracked = true;
                Step(new QueueInput.Gap());
                break;
            case ["other", "holds", var key]:
                _host.Pending.Add(key);
                break;
            case ["wait", var time]:
                _host.Now += Number(time) * TranscriptTime.Millisecond;
                break;
            case ["reads", "take", var time]:
                _host.ReadTime = Number(time) * TranscriptTime.Millisecond;
                break;
            case ["limit", var bytes]:
                _host.Limit = Number(bytes);
                break;
            case ["lease", "lost" or "back"]:
                _host.HasLease = words[1] == "back";
                break;
            case ["cut", "off"]:
                _host.IsCutOff = true;
                break;
            case ["checkpoint", "closed"]:
                _host.IsOpen = false;
                break;
            default:
                throw new FormatException($"'{line}' is no command");
        }
    }

    private CommandSource SourceOf(string connection)
    {
        _connections.TryAdd(connection, new(_host, new(new(BufferBytes)), () => _closed.Contains(connection)));
        return _connections[connection];
    }

    private static Func<Keyspace, Reply> BodyOf(string[] words)
    {
        var arguments = Array.ConvertAll(words, BytesOf);
        return keys => KeyCommand.All[ClientCommand.NameOf(arguments)].Run(new(keys, arguments, User));
    }

    private void Send(string connection, string pipeline)
    {
        var source = SourceOf(connection);
        source.OnPipelineEnded();
        foreach (var words in pipeline.Split("; ").Select(command => command.Split(' ')))
        {
            var isRepeated = words[1] == "times";
            for (var count = isRepeated ? Number(words[0]) : 1; count > 0; count--)
                Add(connection, isRepeated ? words[2..] : words);
        }
    }

    private void Add(string connection, string[] words)
    {
        var blocking = KeyCommand.Find(BytesOf(words[0]))?.BlockingOf?.Invoke(Array.ConvertAll(words, BytesOf));
        var work = new Work(BodyOf(words), SourceOf(connection), _host.Now, finished: null) { Blocking = blocking, HasScript = connection == "s" };
        if (blocking is not null)
            _blocked[connection] = work;
        Queue.Add(work);
    }

    private void Close(string connection)
    {
        _closed.Add(connection);
        if (_blocked.GetValueOrDefault(connection) is not { } work)
            return;
        work.Source.Abandon();
        Step(new QueueInput.Closed(work));
    }

    private void AnswerListing(QueueEffect.Wait wait, string[] keys)
    {
        var request = ((ListingException)wait.For).Request;
        wait.Batch.Works[0].Listings[request] = new(Next: 0, [.. keys.Select(key => new SectionId(key))]);
        Step(new QueueInput.Resumed(wait.Batch));
    }

    private void RunElsewhere(string[] command)
    {
        var batch = new Batch([new(BodyOf(command), SourceOf("other"), _host.Now, finished: null)]) { Reader = _host };
        batch.Run(_host.Now, isOnLoop: false);
        _host.Apply(batch.Transaction!);
    }

    private void Proceed()
    {
        while (_host.Updates.Count > 0)
            Step(new QueueInput.Changed(_host.Updates.Dequeue()));
        for (var steps = 0; Queue.DueAt <= _host.Now; steps++)
        {
            if (steps == 1000)
                throw new InvalidOperationException("The queue keeps the event loop busy.");
            Step(QueueInput.Proceed.Instance);
        }
    }

    private void Step(QueueInput input)
    {
        var effects = Queue.Step(input, QueueTime.Of(_host));
        foreach (var effect in effects)
        {
            if (effect is QueueEffect.Finish finish)
            {
                foreach (var replies in finish.Works.GroupBy(work => work.Source, work => TextOf(work.Finish())))
                    _said.Add($"{_connections.Single(pair => pair.Value == replies.Key).Key}: {Shorten([.. replies])}");
            }
            else if (effect is QueueEffect.AskTurn ask)
            {
                _said.Add($"ask for a turn at {ask.Key} after {ask.Losses} losses");
            }
            else if (effect is not QueueEffect.Count)
            {
                _requests.Add(effect);
                _said.Add($"{_requests.Count}. {RequestOf(effect)}");
            }
        }
    }

    private static string RequestOf(QueueEffect effect) => effect switch
    {
        QueueEffect.Commit commit => $"commit {TextOf(commit.Transaction)}",
        QueueEffect.LookUp lookUp => $"look up {string.Join(' ', lookUp.Batch.Lookup!.Select(element => element.Id))}",
        QueueEffect.Run => "run on the pool",
        QueueEffect.MakeRoom => "make room",
        QueueEffect.Wait { For: NoRoomException } => "wait for room for the reply",
        QueueEffect.Wait => "list the keys",
        QueueEffect.Open => "open",
        _ => throw new InvalidOperationException($"No transcript expects {effect}."),
    };

    /// <param name="refusal">Null: the request is carried out.</param>
    private QueueInput AnswerTo(QueueEffect request, AisStatus? refusal)
    {
        var reason = refusal is AisStatus.NoMemory or AisStatus.NoResources ? "a host is out of memory" : "the reason";
        var answer = new SessionProtocol.Answer(0, refusal ?? AisStatus.Ok, reason)
        {
            Cause = refusal is AisStatus.NoMemory or AisStatus.NoResources ? RefusalCause.MemoryFull : RefusalCause.None,
        };
        var failure = refusal is null ? null : HostException.Of(answer, isChange: false);
        switch (request)
        {
            case QueueEffect.Commit commit:
                return new QueueInput.Answered(commit.Batch, answer with { Status = refusal ?? _host.Apply(commit.Transaction) });
            case QueueEffect.LookUp { Batch: var batch }:
                var fetched = new Fetched(batch.Lookup!, batch.Lookup!.ConvertAll(element => _host.Find(element.Id)));
                return failure is null ? new QueueInput.LookedUp(batch, fetched, _host.Now) : new QueueInput.Failed(batch, failure);
            case QueueEffect.Run run:
                run.Batch.Run(_host.Now, isOnLoop: false);
                return new QueueInput.Ran(run.Batch);
            case QueueEffect.MakeRoom room:
                return failure is null ? new QueueInput.RoomMade(room.Batch) : new QueueInput.Failed(room.Batch, failure);
            case QueueEffect.Wait { Batch.Works: [var work] } wait:
                work.Source.Buffers.AddUnsent(-work.Source.Buffers.UnsentBytes);
                if (failure is not null)
                    work.Refuse(failure.Reply);
                return new QueueInput.Resumed(wait.Batch);
            default:
                _host.IsOpen = failure is null;
                return new QueueInput.Opened(((QueueEffect.Open)request).Batch, failure?.Reply);
        }
    }
}
