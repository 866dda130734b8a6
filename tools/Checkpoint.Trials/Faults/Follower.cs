using System.Collections.Concurrent;
using Checkpoint.Trials.Promises;

namespace Checkpoint.Trials.Faults;

/// <summary>A program that keeps a copy of the checkpoint by its changes, as a standby or a cache does.</summary>
/// <param name="fault">Is told of a copy that stays different.</param>
public sealed class Follower(string checkpoint, Action<string> fault) : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _over = new();
    private readonly ConcurrentDictionary<SectionId, byte[]> _copy = new();
    private CheckpointClient? _client;
    private Task _work = Task.CompletedTask;

    /// <summary>Sections that were told, again and again.</summary>
    public int Told { get; private set; }

    public async Task StartAsync(IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        _client = await CheckpointClient.ConnectAsync(TrialHost.ContactOf(hosts, "follower"), cancel);
        _work = FollowAsync(_client);
    }

    /// <summary>Nobody writes any more: soon the copy is as the sections are.</summary>
    public async Task CompareAsync(int window)
    {
        var sections = CallPlan.SectionsOf(window).Select(section => new SectionId(section)).ToList();
        var difference = await Wait.UntilAsync(() => DifferenceAsync(sections), Patience, _over.Token);
        if (difference is not null)
            fault($"the follower's copy differs {Patience.TotalSeconds:0} s after the fault: {difference}");
    }

    public async ValueTask DisposeAsync()
    {
        await _over.EndAsync(_work);
        if (_client is not null)
            await _client.DisposeAsync();
    }

    private async Task FollowAsync(CheckpointClient client)
    {
        while (!_over.IsCancellationRequested)
        {
            try
            {
                await using var handle = await client.OpenAsync(new CheckpointName(checkpoint), cancel: _over.Token);
                _copy.Clear();
                await foreach (var section in handle.FollowAsync(_over.Token))
                {
                    Told++;
                    if (section.Content is { } content)
                        _copy[section.Id] = content.Data.ToArray();
                    else
                        _copy.TryRemove(section.Id, out _);
                }
            }
            catch (CheckpointException e) when (Wait.IsOutage(e.Status))
            {
                await Task.Delay(Wait.Interval, TimeProvider.System); // Nobody served for so long: it begins again.
            }
            catch (CheckpointException e)
            {
                fault($"the follower was refused: {e.Message}");
                return;
            }
        }
    }

    /// <returns>Null when there is none.</returns>
    private async Task<string?> DifferenceAsync(IReadOnlyList<SectionId> sections)
    {
        try
        {
            await using var handle = await _client!.OpenAsync(new CheckpointName(checkpoint));
            foreach (var section in sections)
            {
                var (now, copy) = (await handle.TryReadSectionAsync(section), _copy.GetValueOrDefault(section));
                if (Judges.Copy(section.ToString(), now?.Data.ToArray(), copy) is { } difference)
                    return difference;
            }

            return null;
        }
        catch (CheckpointException e) when (Wait.IsOutage(e.Status))
        {
            return e.Message;
        }
    }
}
