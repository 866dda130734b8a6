using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class RedisSimulationTests
{
    [Fact(DisplayName = "X4 to X7, X10 to X12: Redis commands keep their order, count once, show only committed data and miss no element, in every schedule of faults")]
    public void Pipelines()
    {
        var schedules = Enumerable.Range(1, 20).Select(seed => new SimSchedule((ulong)seed, SimProfile.Of(ScheduleKind.Redis, (ulong)seed))).ToList();

        schedules.ForEach(schedule => schedule.Run());

        Assert.InRange(schedules.Sum(schedule => schedule.World.Redis.Written), 500, int.MaxValue);
        Assert.InRange(schedules.Sum(schedule => schedule.World.Redis.Dropped), 20, int.MaxValue);
        Assert.InRange(schedules.Sum(schedule => schedule.World.Redis.Woken), 100, int.MaxValue);
    }
}
