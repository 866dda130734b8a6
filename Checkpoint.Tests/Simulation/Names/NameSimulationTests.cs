using Checkpoint.Actors.Existence;
using Checkpoint.Simulation;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Simulation.Names;

/// <summary>
/// The existence of checkpoints under seeded faults: entities that move, run twice and lose their journal, programs that open, close, unlink and die. The entity's
/// machine, the session, the way between them and the hosts' machines are the service's own.
/// </summary>
public sealed class NameSimulationTests(ITestOutputHelper output)
{
    private const int SchedulesOfQuickRuns = 40;

    [Fact(DisplayName = "None of the first schedules of moving entities, lost rows and dying programs breaks a promise about a checkpoint's existence")]
    public void First_faulty() => Run(1, SchedulesOfQuickRuns);

    [Fact(DisplayName = "More schedules about the existence of checkpoints")]
    [Trait("Category", "Long")]
    public void More_names() => Run(SchedulesOfQuickRuns + 1, 100);

    private void Run(ulong first, int count)
    {
        var (answers, opened, attached, starts) = (0L, 0L, 0L, 0L);
        Dictionary<DeletionReason, int> deletions = [];
        List<string> failures = [];
        for (var seed = first; seed < first + (ulong)count && failures.Count < 20; seed++)
        {
            var schedule = new SimSchedule(seed, SimProfile.Of(ScheduleKind.Names, seed));
            try
            {
                schedule.Run();
            }
            catch (Exception e)
            {
                failures.Add(e is SimViolation ? e.Message : $"seed {seed}: {e}"); // Whatever a step throws would have ended the entity or its host.
            }

            var judge = schedule.World.Names.Judge;
            (answers, opened, attached, starts) = (answers + judge.Answers, opened + judge.Opened, attached + judge.Attached, starts + judge.Starts);
            foreach (var (reason, times) in judge.Deletions)
                deletions[reason] = deletions.GetValueOrDefault(reason) + times;
        }

        output.WriteLine($"{count} schedules from seed {first}: {answers} answers, {opened} opens, {attached} of them attached again, {starts} runs of entities with a term");
        output.WriteLine($"deleted: {string.Join(", ", deletions.OrderBy(entry => entry.Key).Select(entry => $"{entry.Key} {entry.Value}"))}");
        Assert.True(failures.Count == 0, string.Join(Environment.NewLine, failures));
        Assert.True(opened > count && starts > count, "nothing happened");
    }
}
