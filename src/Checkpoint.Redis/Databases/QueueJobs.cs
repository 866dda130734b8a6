namespace Checkpoint.Redis;

/// <summary>Carries out the requests of one database's <see cref="CommitQueue"/>. Each gets its response, even after a bug.</summary>
/// <param name="scripts">Limits the threads that run scripts.</param>
internal sealed class QueueJobs(
    Database database, CheckpointName name, IRedisHost host, TimeSpan timeout, SemaphoreSlim scripts, MemoryGuard memory)
{
    /// <param name="respond">Called once, on any thread.</param>
    public Handled Start(QueueEffect.Request request, Action<QueueInput.Response> respond) => request switch
    {
        QueueEffect.Preparation preparation => StartPreparation(respond, preparation),
        QueueEffect.Commit { Batch.Keys.FitsLoop: true } small => CommitHere(respond, small),
        QueueEffect.Commit large => CommitOnPool(respond, large),
    };

    private Handled StartPreparation(Action<QueueInput.Response> respond, QueueEffect.Preparation preparation)
    {
        _ = Task.Run(async () => respond(await PrepareAsync(preparation)));
        return Handled.Yes;
    }

    private Handled CommitHere(Action<QueueInput.Response> respond, QueueEffect.Commit small)
    {
        Commit(small, respond);
        return Handled.Yes;
    }

    private Handled CommitOnPool(Action<QueueInput.Response> respond, QueueEffect.Commit large)
    {
        _ = Task.Run(() => Commit(large, respond));
        return Handled.Yes;
    }

    public void Report(Exception bug) => host.ReportBug($"a Redis command on {name} failed", bug);

    private void Commit(QueueEffect.Commit commit, Action<QueueInput.Response> respond)
    {
        var batch = commit.Batch;
        try
        {
            ((DatabaseHandle)batch.Reader!).Commit(commit.Transaction, answer => respond(new QueueInput.Answered(batch, answer)));
        }
        catch (Exception bug) // It may have been sent, so its outcome is unknown.
        {
            Report(bug);
            var reason = $"{bug.GetType().Name} in the host, whose log has the details";
            respond(new QueueInput.Answered(batch, new(0, AisStatus.Timeout, reason)));
        }
    }

    private async Task<QueueInput.Response> PrepareAsync(QueueEffect.Preparation request)
    {
        var batch = request.Batch;
        try
        {
            return request switch
            {
                QueueEffect.Open => await OpenForAsync(batch),
                QueueEffect.Run => await RunBatchAsync(batch),
                QueueEffect.LookUp => await LookUpAsync(batch),
                QueueEffect.MakeRoom => await MakeRoomAsync(batch),
                QueueEffect.Wait wait => await WaitAsync(batch, wait.For),
            };
        }
        catch (HostException refused)
        {
            return new QueueInput.Failed(batch, refused);
        }
        catch (Exception bug) // The queue must go on, and its clients must hear of it.
        {
            Report(bug);
            return new QueueInput.Failed(batch, new(AisStatus.Library, LimitException.Of(bug).Reply));
        }
    }

    private async Task<QueueInput.Response> OpenForAsync(Batch batch)
    {
        try
        {
            await database.OpenAsync();
            return new QueueInput.Opened(batch, Error: null);
        }
        catch (HostException refused)
        {
            return new QueueInput.Opened(batch, refused.Reply);
        }
    }

    private async Task<QueueInput.Response> RunBatchAsync(Batch batch)
    {
        var threads = batch.Works.Exists(static work => work.HasScript) ? scripts : null;
        if (threads is not null)
            await threads.WaitAsync();
        try
        {
            batch.Run(database.ReadWallClock(), isOnLoop: false);
        }
        finally
        {
            threads?.Release();
        }

        return new QueueInput.Ran(batch);
    }

    private async Task<QueueInput.Response> LookUpAsync(Batch batch)
    {
        var askedAt = database.ReadWallClock();
        var handle = (DatabaseHandle)batch.Reader!;

        // A scan waits until this host has the recent writes of all keys, and its last page is the shortest.
        if (batch.ReadsAll)
            await handle.ScanAsync(uint.MaxValue);
        var fetched = await handle.LookupAsync(batch.Lookup!);
        return new QueueInput.LookedUp(batch, fetched, askedAt);
    }

    private async Task<QueueInput.Response> MakeRoomAsync(Batch batch)
    {
        await memory.MakeRoomAsync((DatabaseHandle)batch.Reader!, batch.Transaction!, batch.Keys);
        return new QueueInput.RoomMade(batch);
    }

    private async Task<QueueInput.Response> WaitAsync(Batch batch, WaitException wait)
    {
        var work = batch.Works[0];
        if (wait is ListingException listing)
            await new KeyLister(database, work, timeout).ListAsync(listing.Request);
        else
            await work.ReserveAsync(((NoRoomException)wait).Bytes, timeout);
        return new QueueInput.Resumed(batch);
    }
}
