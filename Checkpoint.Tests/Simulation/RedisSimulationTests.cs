using Checkpoint.Simulation;

namespace Checkpoint.Tests.Simulation;

public sealed class RedisSimulationTests
{
    [Fact(DisplayName = "X4 to X7, X10 to X12, X14: Redis commands keep their guarantees in every schedule of faults")]
    public void Pipelines()
    {
        var schedules = Enumerable.Range(1, 20).Select(seed => new SimSchedule((ulong)seed, SimProfile.Of(ScheduleKind.Redis, (ulong)seed))).ToList();

        schedules.ForEach(schedule => schedule.Run());

        var clients = schedules.ConvertAll(schedule => schedule.World.Redis);
        Assert.InRange(clients.Sum(redis => redis.Written), 500, int.MaxValue);
        Assert.InRange(clients.Sum(redis => redis.Dropped), 20, int.MaxValue);
        Assert.InRange(clients.Sum(redis => redis.Woken.Count), 100, int.MaxValue);
        Assert.InRange(clients.Sum(redis => redis.Expired), 20, int.MaxValue);
        Assert.InRange(clients.Sum(redis => redis.Resumed), 20, int.MaxValue);
        Assert.InRange(clients.Sum(redis => redis.Aborted), 20, int.MaxValue);
        Assert.InRange(clients.Sum(redis => redis.PassedBookkeeping), 10, int.MaxValue);
        Assert.Equal("blmove blpop xread xreadgroup", Frequent(clients.SelectMany(redis => redis.Woken)));
        Assert.Equal(
            "blmove blpop exec get incr lrange persist pexpire pexpiretime rpush set xack xadd xrange xread xreadgroup",
            Frequent(clients.SelectMany(redis => redis.Succeeded)));
    }

    private static string Frequent(IEnumerable<string> names)
    {
        var frequent = names.CountBy(name => name).Where(count => count.Value >= 20).Select(count => count.Key);
        return string.Join(' ', frequent.Order(StringComparer.Ordinal));
    }
}
