using Akka.Event;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Lifecycle;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Host.Lifecycle;

public sealed class DeparturesFileTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");
    private readonly FakeTimeProvider _clock = new();

    private string FilePath => Path.Combine(_directory.FullName, "departures");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact(DisplayName = "The first eviction costs no probation, and each further one four times as much, up to 16 times the setting")]
    public void Evictions() => Assert.Equal([0, 1, 4, 16, 16], Enumerable.Range(0, 5).Select(_ => ProbationAfter(run => run.OnEvicted())).ToList());

    [Fact(DisplayName = "A slow host that is evicted while it leaves counts one departure")]
    public void Counts_once() => Assert.Equal(1, ProbationAfter(run => run.OnFoundSlow("two\nlines"), run => run.OnEvicted()));

    [Fact(DisplayName = "A crash neither ends a probation nor begins one, and keeps the count")]
    public void Crashes()
    {
        ProbationAfter(run => run.OnFoundSlow("it was slow"));

        Assert.Equal(1, ProbationAfter());
        Assert.Equal(0, ProbationAfter(run => run.OnProbationEnded()));
        Assert.Equal(4, ProbationAfter(run => run.OnEvicted()));
    }

    [Theory(DisplayName = "Half an hour in a view clears the count")]
    [InlineData(29, 1)]
    [InlineData(30, 0)]
    public void Time_in_a_view(int minutes, long probation)
    {
        ProbationAfter(run => run.OnEvicted());

        Assert.Equal(probation, ProbationAfter(run => run.OnJoined(), _ => _clock.Advance(TimeSpan.FromMinutes(minutes)), run => run.OnEvicted()));
    }

    [Fact(DisplayName = "A file that a full disk has left empty causes a probation")]
    public void Full_disk()
    {
        File.WriteAllText(FilePath, "");
        Assert.Equal(1, ProbationAfter());
    }

    [Fact(DisplayName = "An operator's stop clears the count")]
    public void Stop() => Assert.Equal(0, ProbationAfter(run => run.OnFoundSlow("it was slow"), run => run.OnStopped()));

    [Theory(DisplayName = "A damaged file costs no probation, and is replaced")]
    [InlineData("many\nreason\n")]
    [InlineData("99999999999\nreason\n")]
    public void Damaged(string text)
    {
        File.WriteAllText(FilePath, text);

        Assert.Equal(0, ProbationAfter());
        Assert.Equal(1, ProbationAfter(run => run.OnFoundSlow("it was slow")));
    }

    /// <returns>The probation of the next run, as a multiple of the setting.</returns>
    private long ProbationAfter(params Action<DeparturesFile>[] events)
    {
        using (var run = new DeparturesFile(FilePath, NoLogger.Instance, _clock))
            Array.ForEach(events, happen => happen(run));
        using var next = new DeparturesFile(FilePath, NoLogger.Instance, _clock);
        return (HealthOptions.Off with { Probation = 1, Departures = next.Current }).Wait;
    }
}
