using System.Runtime.CompilerServices;

namespace Checkpoint;

/// <summary>A handle that tells which client it belongs to.</summary>
internal interface IClientHandle
{
    /// <summary>The same object for all handles of one client.</summary>
    object Client { get; }
}

/// <summary>The callers of one client that update the same section take turns, so that none of them makes another one start over.</summary>
internal sealed class UpdateTurns
{
    private static readonly ConditionalWeakTable<object, UpdateTurns> OfClients = [];

    /// <summary>The end of the last turn in each line. Its result is true if that turn has ended in an outage.</summary>
    private readonly Dictionary<(CheckpointName, SectionId), Task<bool>> _last = [];

    /// <summary>
    /// Makes attempts until one has a result. When one ends in an outage, all callers that wait make their next attempt at once.
    /// Otherwise each of them would wait for the timeouts of all before it.
    /// </summary>
    public static async ValueTask<T> RunAsync<T>(
        ICheckpoint checkpoint, SectionId id, Func<ValueTask<T?>> attempt, CancellationToken cancel)
        where T : struct
    {
        var turns = OfClients.GetOrCreateValue((checkpoint as IClientHandle)?.Client ?? checkpoint);
        while (true)
        {
            var end = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            var before = turns.Enter((checkpoint.Name, id), end.Task);
            try
            {
                if (await before.WaitAsync(cancel).ConfigureAwait(false))
                    end.SetResult(true);
                do
                {
                    if (await attempt().ConfigureAwait(false) is { } result)
                        return result;
                }
                while (!end.Task.IsCompleted);
            }
            catch (CheckpointException failure) when (failure.Status.IsOutage())
            {
                end.TrySetResult(true);
                throw;
            }
            finally
            {
                _ = turns.LeaveAsync((checkpoint.Name, id), before, end);
            }
        }
    }

    /// <returns>The end of the turn before this one.</returns>
    private Task<bool> Enter((CheckpointName, SectionId) line, Task<bool> end)
    {
        lock (_last)
        {
            var before = _last.GetValueOrDefault(line);
            _last[line] = end;
            return before is { IsCompleted: false } ? before : Task.FromResult(false);
        }
    }

    /// <summary>A caller that was cancelled while it waited passes on the turn when that comes.</summary>
    private async Task LeaveAsync((CheckpointName, SectionId) line, Task<bool> before, TaskCompletionSource<bool> end)
    {
        end.TrySetResult(await before.ConfigureAwait(false));
        lock (_last)
        {
            if (_last.GetValueOrDefault(line) == end.Task)
                _last.Remove(line);
        }
    }
}
