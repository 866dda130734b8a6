using System.Text;

namespace Checkpoint.Trials.Promises;

/// <summary>A checkpoint that is nearly full. Clients race for its last places (S17), and one iterates over it while what they have created is deleted (S13).</summary>
public sealed class CrowdedCheckpoint(Action<string> wrong)
{
    public const string Name = "safCkpt=faults-crowded";

    private const string Whole = "iterations";
    private const string BrokenOff = "broken off";
    private const string Run = "races";
    private const string Refused = "creates refused";

    /// <summary>More than the client fetches at a time.</summary>
    private const int SteadySections = 270;

    private const int MaxSections = SteadySections + 2;
    private const int CreatesAtOnce = 30;

    /// <summary>In the middle of an iteration, so that most faults meet one.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private static readonly string[] Steady = [.. Enumerable.Range(0, SteadySections).Select(section => $"s{section}")];

    private ICheckpoint[] _handles = [];
    private int _round;

    public Tally Iterations { get; } = new("S13", wrong, Whole, BrokenOff);

    public Tally Races { get; } = new("S17", wrong, Run, Refused);

    /// <param name="clients">More than there are free places.</param>
    public async Task StartAsync(IEnumerable<ICheckpointClient> clients, CancellationToken cancel)
    {
        _handles = await Attempt.OpenAsync(clients, Name, new CheckpointAttributes { MaxSections = MaxSections, MaxSectionSize = 32 }, cancel);
        foreach (var sections in Steady.Chunk(CreatesAtOnce))
            await Task.WhenAll(sections.Select(section => Attempt.UntilServedAsync(() => _handles[0].TryCreateSectionAsync(section, Encoding.ASCII.GetBytes(section)), cancel)));
    }

    public async Task WorkAsync(CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            var handle = _handles[++_round % _handles.Length];
            var created = await RaceAsync(handle);
            if (await Attempt.OnceAsync(() => IterateAsync(handle, created, over)) != AisStatus.Ok)
                Iterations.Add(BrokenOff);
            await Attempt.PauseAsync(Attempt.Pause, over);
        }
    }

    /// <summary>No id is used twice, so no delete that is done late frees the place of one of these.</summary>
    private async Task<List<string>> RaceAsync(ICheckpoint counter)
    {
        var sections = _handles.Select((_, i) => $"{Steady[_round % SteadySections]}.{_round}.{i}").ToList();
        var creates = await Task.WhenAll(_handles.Select((handle, i) => Attempt.OnceAsync(async () => await handle.CreateSectionAsync(sections[i], new byte[i + 1]), AisStatus.NoSpace)));
        int? counted = null;
        await Attempt.OnceAsync(async () => counted = (await counter.GetStatusAsync()).SectionCount);
        Races.Judged(Run, Judges.Limit(MaxSections, SteadySections, creates, counted));
        Races.Add(Refused, creates.Count(status => status == AisStatus.NoSpace));
        return [.. sections.Where((_, i) => creates[i] == AisStatus.Ok)];
    }

    private async Task IterateAsync(ICheckpoint handle, List<string> created, CancellationToken over)
    {
        List<string> returned = [];
        await foreach (var section in handle.SectionsAsync())
        {
            returned.Add(section.Id.ToString());
            if (returned.Count == 1)
                await Task.WhenAll(DeleteAsync(handle, created), Attempt.PauseAsync(Pause, over));
        }

        Iterations.Judged(Whole, Judges.Iteration(Steady, returned));
        await DeleteAsync(handle, returned.Except(Steady).Except(created));
    }

    /// <summary>What stays is found by the next iteration.</summary>
    private static Task DeleteAsync(ICheckpoint handle, IEnumerable<string> sections) =>
        Task.WhenAll(sections.Select(section => Attempt.OnceAsync(async () => await handle.TryDeleteSectionAsync(section))));
}
