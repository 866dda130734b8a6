using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;
using Agent = Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Sessions;

public sealed class IterationOrderTests
{
    private readonly SessionDriver _driver = new(SessionDriver.Rules(Profile.OpenSaf, AisVersion.B22));
    private readonly ulong _handle;

    public IterationOrderTests() => _handle = _driver.Open().Handle;

    private Agent.IReply? Redelivered => _driver.Effects.OfType<SessionEffect.Redeliver>().SingleOrDefault()?.Reply;

    [Theory(DisplayName = "S13: the profile opensaf returns each section once and in order, and many or long ids take several steps")]
    [InlineData(0, 0, 1)]
    [InlineData(1, 0, 1)]
    [InlineData(2, 0, 1)]
    [InlineData(4096, 0, 1)]
    [InlineData(10_001, 0, 3)]
    [InlineData(20, 60_000, 4)]
    public void Numbers_come_in_order(int count, int width, int stepsExpected)
    {
        var ids = Numbers(count, width);

        Initialize(ids.OrderBy(id => id.GetHashCode()));
        var steps = 1;
        for (; Redelivered is { } reply; steps++)
            _driver.FromAgent(reply);

        Assert.Equal(ids, Rest(IterationId()));
        Assert.Equal(stepsExpected, steps);
    }

    [Fact(DisplayName = "The length counts first, bytes are unsigned, and sections that the client gives back keep their place")]
    public void Length_then_bytes()
    {
        byte[][] bytes = [[], [0], [0x7F], [0x80], [0, 1], [0, 2], [1, 0]];
        var ids = bytes.Select(id => new SectionId(id)).ToList();
        Initialize(Enumerable.Reverse(ids));
        var iteration = IterationId();

        Assert.Equal(ids[..3], Next(new IterationNext(iteration, 3)));
        Assert.Equal(ids[1..], Next(new IterationNext(iteration, 100, Unused: 2)));
    }

    [Fact(DisplayName = "A close between two steps ends the call with BAD_HANDLE, and releases the ids")]
    public void Closed_meanwhile()
    {
        Initialize(Numbers(10_000, 0));
        var reply = Redelivered;
        Assert.NotNull(reply);

        _driver.Send(new Close(_handle));
        _driver.FromEntity(new CheckpointProtocol.Done(_driver.ToEntity<CheckpointProtocol.Close>().Number));
        _driver.FromAgent(reply);

        Assert.Equal(AisStatus.BadHandle, _driver.Answered.Status);
        Assert.Null(Redelivered);
        Assert.Equal(0, _driver.Room.Iterations.Reserved);
    }

    [Fact(DisplayName = "A deadline between two steps ends the call with TIMEOUT, and releases the ids")]
    public void Late()
    {
        Initialize(Numbers(10_000, 0));
        var reply = Redelivered;
        Assert.NotNull(reply);

        _driver.After(TimeSpan.FromMinutes(1));
        Assert.Equal(AisStatus.Timeout, _driver.Answered.Status);
        _driver.FromAgent(reply);

        Assert.Empty(_driver.Effects);
        Assert.Equal(0, _driver.Room.Iterations.Reserved);
    }

    private static List<SectionId> Numbers(int count, int width) => [.. Enumerable.Range(0, count).Select(number => new SectionId($"{number}".PadLeft(width)))];

    private ulong IterationId() => Assert.IsType<IterationOpened>(_driver.Answered.Body).Iteration;

    private void Initialize(IEnumerable<SectionId> ids)
    {
        PackedIds packed = [.. ids];
        _driver.Send(new IterationInitialize(_handle, SectionsChosen.Any, 0));
        var query = _driver.ToAgent<Agent.Query>();
        Assert.True(query.Room!.TryReserve(packed.Bytes));
        _driver.FromAgent(new Agent.QueryAnswer(query.Number, new QueryResult.Listed(packed), query.Room));
    }

    private List<SectionId> Rest(ulong iteration)
    {
        List<SectionId> ids = [];
        while (_driver.Answered.Status == AisStatus.Ok)
            ids.AddRange(Next(new IterationNext(iteration, 64)));
        Assert.Equal(AisStatus.NoSections, _driver.Answered.Status);
        return ids;
    }

    private List<SectionId> Next(IterationNext next)
    {
        _driver.Send(next);
        if (_driver.ToClient.Any())
            return [];
        var query = _driver.ToAgent<Agent.Query>();
        var sections = Assert.IsType<QueryBody.DescribeSections>(query.Body).Ids.Select(id => new SectionDescriptor(id, AisTime.End, 1, SectionState.Valid, 1));
        _driver.FromAgent(new Agent.QueryAnswer(query.Number, new QueryResult.SectionsDescribed([.. sections])));
        return [.. Assert.IsType<Sections>(_driver.Answered.Body).Descriptors.Select(section => section.Id)];
    }
}
