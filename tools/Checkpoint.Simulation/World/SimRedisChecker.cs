using System.Text;
using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using RedisState = System.Collections.Immutable.ImmutableDictionary<string, Checkpoint.Simulation.SimRedisValue>;

namespace Checkpoint.Simulation;

/// <summary>
/// Judges the Redis commands on one checkpoint. It executes the commands of each applied commit in a model, which gives the database a
/// history of states. A reply without an update must fit one of those states, and none older than a client knew before.
/// </summary>
internal sealed class SimRedisChecker(SimWorld world)
{
    private readonly Dictionary<(SessionId Session, ulong Number), List<SimRedisRun>> _commits = [];
    private readonly List<RedisState> _states = [RedisState.Empty];

    /// <summary>Of the commands that have changed a key through a host, the one that was sent last.</summary>
    private readonly Dictionary<(SimHost Host, string Key), SimRedisCommand> _newestWriters = [];

    /// <summary>The state after each update.</summary>
    private readonly Dictionary<long, RedisState> _bySequence = [];

    /// <summary>The last update whose commands have written each key, even if they have left it absent.</summary>
    private readonly Dictionary<string, long> _writtenAt = [];

    /// <summary>The index of the newest state that a reply has shown.</summary>
    private int _known;

    /// <summary>Keys that the primary has deleted at their time.</summary>
    public int Expired { get; private set; }

    public void OnSent(SimRedisCommand command) => command.Floor = _known;

    public void OnCommit(SessionId session, ulong number, List<SimRedisRun> runs) => _commits.Add((session, number), runs);

    /// <summary>The first time that an update is applied anywhere.</summary>
    public void OnApplied(long sequence, LogBody.Content update)
    {
        if (update.Op is ContentOp.ExpireSections expiry)
        {
            Expire(expiry);
        }
        else if (_commits.GetValueOrDefault((update.Writer, update.Number)) is { } runs)
        {
            _states.Add(_states[^1]);
            runs.ForEach(run => Apply(run, sequence));
            CheckStrings((ContentOp.Transaction)update.Op);
        }

        _bySequence[sequence] = _states[^1];
    }

    public SimRedisWatch WatchOf(string key, SectionPosition position) =>
        new(key, position, position.Sequence < 0 ? null : _bySequence[position.Sequence][key]);

    /// <summary>No host applies a commit that changes nothing, such as one whose pops take all that it pushes onto empty lists.</summary>
    public void OnAcknowledged(SessionId session, ulong number)
    {
        var runs = _commits[(session, number)];
        if (runs.Exists(run => run.State is null))
            PlaceWithoutUpdate(runs);
    }

    /// <param name="run">The one that has made the reply. Null for an error, and for a wait that has ended without a result.</param>
    public void OnReply(SimRedisCommand command, Reply reply, SimRedisRun? run)
    {
        if (command.Reply is not null || command.Previous is { Reply: null })
            world.Checker.Fail("X5", $"{command} is answered twice, or before an earlier one");
        command.Reply = reply;
        if (command.AppliedRun is not null && command.AppliedRun != run && !command.IsOutcomeUnknown)
            world.Checker.Fail(PropertyOf(command), $"{command} was applied, and gets {reply}");
        if (run is not null && command.Previous?.Reply is Reply.Error { Kind: ErrorKind.TryAgain })
            world.Checker.Fail("X5", $"{command} succeeds after a TRYAGAIN in its pipeline");
        if (run is { State: null })
            PlaceWithoutUpdate([run]);
        var seen = run?.State ?? command.Floor;
        if (seen < command.Floor)
            world.Checker.Fail("X5", $"{run}, from a state before that of an earlier command");
        command.Next?.Floor = seen;
        _known = Math.Max(_known, seen);
    }

    /// <summary>The guarantee that a wrong result of this command breaks.</summary>
    private static string PropertyOf(SimRedisCommand command) => command switch
    {
        { Watch: not null } => "X14",
        { IsWrite: false } => "X7",
        { Blocking: null } => "X6",
        _ => "X11",
    };

    private static bool FitsWithoutUpdate(RedisState state, List<SimRedisRun> runs)
    {
        var after = state;
        foreach (var run in runs)
        {
            var model = new SimRedisModel(after, run);
            var expected = model.Execute();
            if (expected != run.Text)
                return false;
            after = model.Keys;
        }

        return after.Count == state.Count && after.All(state.Contains);
    }

    private void PlaceWithoutUpdate(List<SimRedisRun> runs)
    {
        var floor = runs.Max(run => run.Command.Floor);
        var index = _states.FindIndex(floor, state => FitsWithoutUpdate(state, runs));
        if (index < 0)
            world.Checker.Fail(
                PropertyOf(runs[0].Command),
                $"{string.Join(", and ", runs)} without an update, which fits no state from {floor} to {_states.Count - 1}");
        foreach (var run in runs)
            run.State = index;
    }

    private void Expire(ContentOp.ExpireSections expiry)
    {
        if (expiry.Time > world.Wall)
            world.Checker.Fail("S11", $"{string.Join(", ", expiry.Ids)} expire by a time that has not come");

        // The update spares a key that was written or extended after the primary had found it due.
        var due = _states[^1].Where(pair => pair.Value.IsDueAt(expiry.Time)).Select(pair => pair.Key);
        var keys = due.Intersect(expiry.Ids.Select(id => $"{id}")).ToList();
        _states.Add(_states[^1].RemoveRange(keys));
        Expired += keys.Count;
    }

    private void CheckAbsence(SimRedisRun run)
    {
        if (run.Command.Watch is not { Position: { } position } watch || run.Text == SimRedisModel.Nil)
            return;
        if (_writtenAt.GetValueOrDefault(watch.Key) > new SectionCondition(default, position.Sequence).Since)
            world.Checker.Fail("X14", $"{run}, although {watch.Key} has come and gone since its WATCH");
    }

    private void Apply(SimRedisRun run, long sequence)
    {
        CheckAbsence(run);
        var command = run.Command;
        var model = new SimRedisModel(_states[^1], run);
        var expected = model.Execute();
        if (expected != run.Text)
            world.Checker.Fail(PropertyOf(command), $"{run} in a commit, where the model has {expected}");
        _states[^1] = model.Keys;
        run.State = _states.Count - 1;
        if (model.Changed.Count == 0)
            return;
        if (command.AppliedRun is not null || command is { Reply: not null, IsOutcomeUnknown: false })
            world.Checker.Fail(PropertyOf(command), $"{command} is applied, although it was applied or answered before");
        if (command.Next?.AppliedRun is not null)
            world.Checker.Fail("X5", $"{command} is applied after a later one of its connection");
        command.AppliedRun = run;
        foreach (var key in model.Changed)
        {
            _writtenAt[key] = sequence;
            OnWritten(key, command);
        }
    }

    private void OnWritten(string key, SimRedisCommand command)
    {
        var newest = _newestWriters.GetValueOrDefault((command.Host, key), command);
        if (newest.SentAt >= command.GivenUpAt)
            world.Checker.Fail("X4", $"{command}, whose client has given up, is applied after {newest}");
        if (command.SentAt >= newest.SentAt)
            _newestWriters[(command.Host, key)] = command;
    }

    /// <summary>The content of lists and streams is checked by the commands that read them.</summary>
    private void CheckStrings(ContentOp.Transaction transaction)
    {
        foreach (var change in transaction.Changes)
        {
            if (SectionOps.ContentOf(change) is not { } written || !SimRedisWorkload.Strings.Contains($"{written.Id}"))
                continue;
            var value = Encoding.ASCII.GetString(written.Data.Span);
            _states[^1].TryGetValue($"{written.Id}", out var expected);
            if (value != expected?.Items[0])
                world.Checker.Fail("X6", $"{written.Id} becomes {value}, but its commands make it {expected?.Items[0]}");
        }
    }
}
