using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>The clock of these hosts moves only while a call waits for its answer.</summary>
public sealed class AwaitedCommitTests
{
    private readonly MachinePump _pump = new(3);

    [Theory(DisplayName = "A tracking replica hears at once of a commit that may wake a Redis client, and of others only after the delay")]
    [InlineData(KeyType.List, 1)]
    [InlineData(KeyType.Stream, 1)]
    [InlineData(KeyType.Text, 0)]
    public void Tracked(KeyType type, int updates)
    {
        var checkpoint = _pump.Create(0, RedisKeys.Attributes);
        _pump.Ask<Done>(1, (number, _) => new Track(number, checkpoint));

        Write(checkpoint, type);

        Assert.Equal(updates, _pump.Pushed.Count);
    }

    [Fact(DisplayName = "Waiters are not told of the writes of strings, so they do not slow them")]
    public void Only_for_waiters()
    {
        var checkpoint = _pump.Create(0, RedisKeys.Attributes);
        _pump.Ask<Done>(0, (number, _) => new Track(number, checkpoint) { OnlyForWaiters = true });

        Write(checkpoint, KeyType.Text);
        Assert.Empty(_pump.Pushed);
        Write(checkpoint, KeyType.SortedSet);
        Assert.Single(_pump.Pushed);
    }

    [Theory(DisplayName = "Waiters are told when a stream ends, whatever ends it, because its consumers then get an error")]
    [InlineData("string")]
    [InlineData("expiry")]
    [InlineData("overwrite")]
    [InlineData("delete")]
    public void End_of_stream(string cause)
    {
        var checkpoint = _pump.Create(0, RedisKeys.Attributes);
        Write(checkpoint, KeyType.Stream);
        _pump.Ask<Done>(0, (number, _) => new Track(number, checkpoint) { OnlyForWaiters = true });

        _pump.Change(0, checkpoint, cause switch
        {
            "string" => new ContentOp.Transaction([], [new ContentOp.Set(new("k"), new byte[1], AisTime.End)]),
            "expiry" => new ContentOp.SetExpiration(new("k"), 1),
            "overwrite" => new ContentOp.Overwrite(new("k"), new byte[1]),
            _ => new ContentOp.DeleteSection(new("k")),
        });
        _pump.Change(0, checkpoint, new ContentOp.Transaction([new(new("k"), SectionCondition.Absent)], []));

        Assert.Single(_pump.Pushed);
    }

    [Fact(DisplayName = "A lookup of a key that another host has just written does not wait for the delay")]
    public void Lookup()
    {
        var checkpoint = _pump.Create(0, RedisKeys.Attributes);
        Write(checkpoint, KeyType.Text);
        var before = _pump.Now;

        var answer = _pump.Query(1, checkpoint, new QueryBody.Lookup([new(new("k"), 0, 1)]));

        Assert.Equal((AisStatus.Ok, before), (answer.Status, _pump.Now));
    }

    private void Write(IncarnationId checkpoint, KeyType type)
    {
        var set = new ContentOp.Set(new("k"), new byte[1], AisTime.End) { Tag = new((byte)type, SectionTag.New) };
        Assert.Equal(AisStatus.Ok, _pump.Change(0, checkpoint, new ContentOp.Transaction([], [set])).Status);
    }
}
