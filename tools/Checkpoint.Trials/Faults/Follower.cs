using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Checkpoint.Client;
using Checkpoint.Trials.Promises;

namespace Checkpoint.Trials.Faults;

/// <summary>A program that keeps a copy of the checkpoint by its changes, as a standby or a cache does.</summary>
/// <param name="fault">Is told of a copy that stays different.</param>
public sealed class Follower(string checkpoint, Action<string> fault) : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _over = new();
    private readonly ConcurrentDictionary<SectionId, byte[]> _copy = new();
    private CheckpointClient? _client;
    private Task _work = Task.CompletedTask;

    /// <summary>Sections that were told, again and again.</summary>
    public int Told { get; private set; }

    public async Task StartAsync(IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        _client = await CheckpointClient.ConnectAsync(
            hosts[0].ClientOptions with { ContactPoints = [.. hosts.Select(host => host.Address)], ClientName = "follower" }, cancel);
        _work = FollowAsync(_client);
    }

    /// <summary>Nobody writes any more: soon the copy is as the sections are.</summary>
    public async Task CompareAsync(int window)
    {
        var sections = CallPlan.SectionsOf(window).Select(section => new SectionId(section)).ToList();
        for (var since = Stopwatch.StartNew(); await DifferenceAsync(sections) is { } difference; await Task.Delay(Pause, TimeProvider.System))
            if (since.Elapsed > Patience)
            {
                fault(string.Create(CultureInfo.InvariantCulture, $"the follower's copy differs {since.Elapsed.TotalSeconds:0} s after the fault: {difference}"));
                return;
            }
    }

    public async ValueTask DisposeAsync()
    {
        await _over.CancelAsync();
        await _work;
        if (_client is not null)
            await _client.DisposeAsync();
        _over.Dispose();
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
            catch (CheckpointException e) when (e.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable)
            {
                await Task.Delay(Pause, TimeProvider.System); // Nobody served for so long: it begins again.
            }
            catch (CheckpointException e)
            {
                fault($"the follower was refused: {e.Message}");
                return;
            }
            catch (OperationCanceledException)
            {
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
        catch (CheckpointException e) when (e.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable)
        {
            return e.Message;
        }
    }
}
