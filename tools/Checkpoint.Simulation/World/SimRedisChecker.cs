using System.Globalization;
using System.Text;
using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Redis;

namespace Checkpoint.Simulation;

/// <summary>
/// Judges the Redis commands on one checkpoint. It executes the commands of each applied commit in a model, which gives every key a
/// history of values. The updates and the replies must agree with that.
/// </summary>
internal sealed class SimRedisChecker(SimWorld world)
{
    private readonly Dictionary<(SessionId Session, ulong Number), List<SimRedisCommand>> _commits = [];
    private readonly Dictionary<string, List<KeyVersion>> _histories = [];
    private readonly SimRedisLists _lists = new(world);

    public void OnCommit(SessionId session, ulong number, List<SimRedisCommand> commands) => _commits.Add((session, number), commands);

    /// <summary>The first time that an update is applied anywhere.</summary>
    public void OnApplied(LogBody.Content update)
    {
        if (_commits.GetValueOrDefault((update.Writer, update.Number)) is not { } commands)
            return;
        commands.ForEach(Apply);
        foreach (var change in ((ContentOp.Transaction)update.Op).Changes)
        {
            if (SectionOps.ContentOf(change) is not { } written || SimRedisLists.Keys.Contains($"{written.Id}"))
                continue;
            var value = Encoding.ASCII.GetString(written.Data.Span);
            var expected = HistoryOf($"{written.Id}")[^1].Value;
            if (value != expected)
                world.Checker.Fail("X6", $"{written.Id} becomes {value}, but its commands make it {expected}");
        }
    }

    /// <summary>A commit whose pops take all that it pushes onto empty lists changes nothing, so no host applies it.</summary>
    public void OnAcknowledged(SessionId session, ulong number)
    {
        var commands = _commits[(session, number)].FindAll(command => command is { IsOnList: true, Version: null });
        if (2 * commands.Count(command => command.Name == "rpush") == commands.Count)
            commands.ForEach(new SimRedisLists(world).Apply);
    }

    public void OnReply(SimRedisCommand command, Reply reply)
    {
        if (command.Reply is not null || command.Previous is { Reply: null })
            world.Checker.Fail("X5", $"{command} is answered twice, or before an earlier one");
        command.Reply = reply;
        if (command is { IsRefused: true, Version: not null })
            world.Checker.Fail("X6", $"{command} was applied, and gets {reply}");
        if (reply is Reply.Error)
            return;
        if (command.Previous?.Reply is Reply.Error { Kind: ErrorKind.TryAgain })
            world.Checker.Fail("X5", $"{command} succeeds after a TRYAGAIN in its pipeline");
        if (command is { IsWrite: true, Version: null, Name: not "blpop" })
            world.Checker.Fail("X6", $"{command} is acknowledged, and was not applied");
        if (command.IsOnList)
            _lists.OnReply(command, reply);
        else
            CheckValue(command, reply);
    }

    private void Apply(SimRedisCommand command)
    {
        if (command.Version is not null || command.IsRefused)
            world.Checker.Fail("X6", $"{command} is applied, although it was applied or refused before");
        if (command.Next is { IsWrite: true, Version: not null })
            world.Checker.Fail("X5", $"{command} is applied after a later one of its connection");
        if (command.IsOnList)
        {
            _lists.Apply(command);
            return;
        }

        var history = HistoryOf(command.Key);
        if (command.IsWrite)
        {
            if (history.Find(version => version.Writer?.Host == command.Host && version.Writer.SentAt >= command.GivenUpAt) is { } later)
                world.Checker.Fail("X4", $"{command}, whose client has given up, is applied after {later.Writer}");
            var count = long.Parse(history[^1].Value ?? "0", CultureInfo.InvariantCulture);
            history.Add(new(command.Name == "set" ? command.Value : $"{count + 1}", command));
        }

        command.Version = history.Count - 1;
    }

    private void CheckValue(SimRedisCommand command, Reply reply)
    {
        var history = HistoryOf(command.Key);
        var value = reply switch
        {
            Reply.Bulk bulk => Encoding.ASCII.GetString(bulk.Bytes.Span),
            Reply.Number number => $"{number.Value}",
            Reply.Status => command.Value,
            _ => null,
        };
        var seen = history.FindIndex(version => version.Value == value);
        if (seen < 0 || seen != (command.Version ?? seen))
            world.Checker.Fail("X7", $"{command} gets {value}, which is not the committed value at its place");
        if (history.FindLastIndex(version => version.KnownAt < command.SentAt) > seen)
            world.Checker.Fail("X7", $"{command} gets {value}, although a client knew of a later value before");
        for (var earlier = command.Previous; earlier is not null; earlier = earlier.Previous)
            if (earlier.Key == command.Key && earlier.Reply is not Reply.Error && earlier.Version > seen)
                world.Checker.Fail("X5", $"{command} gets {value}, which is older than {earlier}");
        command.Version = seen;
        history[seen].KnownAt = Math.Min(history[seen].KnownAt, world.Time);
    }

    private List<KeyVersion> HistoryOf(string key)
    {
        _histories.TryAdd(key, [new(Value: null, Writer: null)]);
        return _histories[key];
    }

    /// <param name="Value">Null: the key does not exist yet.</param>
    private sealed record KeyVersion(string? Value, SimRedisCommand? Writer)
    {
        /// <summary>When a reply first showed it.</summary>
        public long KnownAt { get; set; } = long.MaxValue;
    }
}
