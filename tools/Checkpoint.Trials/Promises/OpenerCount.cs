namespace Checkpoint.Trials.Promises;

/// <summary>S15. Each client has one checkpoint open through all faults, and is attached again wherever it moves.</summary>
public sealed class OpenerCount(Action<string> wrong)
{
    private const string Name = "safCkpt=faults-openers";

    /// <summary>Too many are right for <c>reattach-grace</c> after a host's loss. That is waited for only when so many windows in a row have not.</summary>
    private const int PutOffMax = 3;

    private ICheckpointClient _asker = null!;
    private ICheckpoint[] _handles = [];
    private int _putOff;

    public Tally Tally { get; } = new("S15", wrong, Rest.Judged, Rest.NotJudged);

    public async Task StartAsync(IReadOnlyList<ICheckpointClient> clients, CancellationToken cancel) =>
        (_asker, _handles) = (clients[0], await Attempt.OpenAsync(clients, Name, new CheckpointAttributes(), cancel));

    public async Task AtRestAsync(CancellationToken cancel)
    {
        var counted = await Attempt.UntilServedAsync(CountAsync, cancel);
        if (counted > _handles.Length && _putOff++ < PutOffMax)
            Tally.Add(Rest.NotJudged);
        else
            await JudgeAsync(cancel);
    }

    public Task EndAsync(CancellationToken cancel) => _putOff > 0 ? JudgeAsync(cancel) : Task.CompletedTask;

    private Task JudgeAsync(CancellationToken cancel)
    {
        _putOff = 0;
        return Rest.JudgeAsync(Tally, async () => Judges.Openers(_handles.Length, await CountAsync()), cancel);
    }

    /// <summary>A handle that is answered is attached.</summary>
    private async ValueTask<int> CountAsync()
    {
        await Task.WhenAll(_handles.Select(handle => handle.GetStatusAsync().AsTask()));
        return (await _asker.DescribeAsync(Name)).Openers;
    }
}
