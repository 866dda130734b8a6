using Checkpoint.Actors.Diagnostics;
using Checkpoint.Simulation;
using Xunit;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Simulation;

/// <summary>The pure protocol under seeded faults: docs/PROPERTIES.md, S1, S4 to S8, S10, S14, S16, S18 and L1, judged on histories.</summary>
public sealed class SimulationTests(ITestOutputHelper output)
{
    private const int SchedulesOfQuickRuns = 250;

    /// <summary>Schedules of one whole run; tools/Checkpoint.Trials/run.sh schedules runs any number of them.</summary>
    private const int SchedulesOfLongRuns = 600;

    [Fact(DisplayName = "Without faults every call is answered Ok and all hosts hold the same")]
    public void Calm()
    {
        for (var seed = 1UL; seed <= 10; seed++)
        {
            var schedule = new SimSchedule(seed, SimProfile.Calm);
            schedule.Run();
            Assert.True(schedule.World.Checker.WritesOk > 20, $"only {schedule.World.Checker.WritesOk} writes");
        }
    }

    [Fact(DisplayName = "Where inputs wait in the hosts' mailboxes urgent ones overtake, and no promise is broken")]
    public void Queued()
    {
        var overtakings = 0;
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var schedule = new SimSchedule(seed, SimProfile.Of(ScheduleKind.Faulty, seed) with { Queues = true });
            schedule.Run();
            overtakings += schedule.World.Hosts.Sum(host => host.Mailbox!.Overtakings);
        }

        Assert.True(overtakings > 200, $"only {overtakings} inputs overtook");
    }

    /// <summary>Crashes, cuts and the rest as drawn, and hosts at which work on content throws: one at a time, or all by an update that none can apply.</summary>
    [Theory(DisplayName = "Where content cannot be worked on no host ends, no other checkpoint suffers, and nothing that a host still has is lost")]
    [InlineData(1_000UL, 25, ContentStep.Apply)]
    [InlineData(2_000UL, 25, ContentStep.TakeIn)]
    public void Throwing(ulong first, int count, ContentStep poison) => Throw(first, count, poison);

    [Theory(DisplayName = "More schedules in which content cannot be worked on")]
    [Trait("Category", "Long")]
    [InlineData(100_000UL, ContentStep.Apply)]
    [InlineData(200_000UL, ContentStep.TakeIn)]
    public void More_throwing(ulong first, ContentStep poison) => Throw(first, 125, poison);

    private static SimProfile ProfileOf(ulong seed, ContentStep poison) => SimProfile.Of(ScheduleKind.Faulty, seed).Throwing(seed, poison);

    private void Throw(ulong first, int count, ContentStep poison)
    {
        var (setAside, library, writes) = (0, 0, 0);
        List<string> failures = [];
        for (var seed = first; seed < first + (ulong)count && failures.Count < 20; seed++)
        {
            var schedule = new SimSchedule(seed, ProfileOf(seed, poison));
            try
            {
                schedule.Run();
            }
            catch (Exception e)
            {
                failures.Add($"seed {seed}: {e}"); // Not only a broken promise: whatever a step throws would have ended the host.
            }

            var checker = schedule.World.Checker;
            (setAside, library, writes) = (setAside + checker.SetAside, library + checker.AnsweredLibrary, writes + checker.WritesOk);
        }

        output.WriteLine($"{count} schedules from seed {first}: {writes} writes acknowledged, {setAside} copies set aside, {library} answers LIBRARY");
        Assert.True(failures.Count == 0, string.Join(Environment.NewLine, failures));
        Assert.True(setAside > count && library > count, $"only {setAside} copies were set aside, {library} answers were LIBRARY");
    }

    [Fact(DisplayName = "None of the first schedules of crashes, cuts, pauses, losses and journal outages breaks a promise")]
    public void First_faulty() => Faulty(1, SchedulesOfQuickRuns);

    [Fact(DisplayName = "No schedule of crashes, cuts, pauses, losses and journal outages breaks a promise")]
    [Trait("Category", "Long")]
    public void More_faulty() => Faulty(SchedulesOfQuickRuns + 1, SchedulesOfLongRuns - SchedulesOfQuickRuns);

    private void Faulty(ulong first, int count)
    {
        var (writes, answers, shown) = (0L, 0L, 0L);
        List<string> failures = [];
        for (var seed = first; seed < first + (ulong)count && failures.Count < 20; seed++)
        {
            var schedule = new SimSchedule(seed);
            try
            {
                schedule.Run();
            }
            catch (SimViolation violation)
            {
                failures.Add(violation.Message);
            }

            writes += schedule.World.Checker.WritesOk;
            answers += schedule.World.Checker.Answers;
            shown += schedule.World.Checker.ReadsShown;
        }

        output.WriteLine($"{count} schedules from seed {first}: {answers} answers, {writes} writes acknowledged, {shown} reads of what is shown");
        Assert.True(failures.Count == 0, string.Join(Environment.NewLine, failures));
        Assert.True(count < SchedulesOfQuickRuns || shown > count, $"only {shown} reads of what is shown");
    }
}
