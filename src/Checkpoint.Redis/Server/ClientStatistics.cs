namespace Checkpoint.Redis;

/// <summary>Records what the commands of one connection have done: the counts, the latency, the slow log and the refusals.</summary>
internal sealed class ClientStatistics(Client client)
{
    private RedisServer Server => client.Server;

    /// <summary>Commands that have arrived together are sent their replies together, so they share one latency.</summary>
    public void OnAnswered(int commands, int errors)
    {
        Server.Counters.Add(RedisCount.Commands, commands);
        Server.Counters.Add(RedisCount.Errors, errors);
        if (client.Account is not { } account)
            return;
        account.Activity.Add(UserCount.Commands, commands);
        account.Activity.Add(UserCount.Errors, errors);
        Server.Host.RecordLatency(account.Name, Server.Host.Clock.GetElapsedTime(client.ArrivedAt), commands);
    }

    /// <summary>It may run on the event loop, while the connection is on another thread. A login waits for it.</summary>
    public void OnFinished(Work work)
    {
        OnRun(work.Arguments, work.RunTime);
        if (work.LastRun is not { } run)
        {
            if (work.Reply is Reply.Error failure)
                OnError(work.Arguments, failure);
            return;
        }

        foreach (var (command, error) in run.Refusals)
            OnRefused(command, error);
        if (!work.IsRead)
            return;
        client.Account!.Activity.Add(UserCount.Hits, run.Hits);
        client.Account.Activity.Add(UserCount.Misses, run.Misses);
    }

    public void OnRun(byte[][] arguments, TimeSpan duration)
    {
        if (duration >= SlowLog.Threshold)
            client.Account!.Activity.SlowLog.Add(Server.Host.Clock.GetUtcNow(), duration, arguments, $"{client.Address}", client.Name);
    }

    /// <summary>A command has got this error, or will not have the effect that its client expects.</summary>
    public void OnError(byte[][] arguments, Reply.Error error)
    {
        if (error.Kind != ErrorKind.Ordinary)
            OnRefused(ClientCommand.NameOf(arguments), error);
    }

    private void OnRefused(string command, Reply.Error error)
    {
        var isProbe = error.Kind == ErrorKind.UnknownCommand && RedisCommandNames.IsProbe(command);
        if (isProbe || client.Account is not { } account)
            return;
        var line = account.Activity.Refusals.Add(account.Name, command, error, Server.Host.Clock);
        if (line is not null)
            Server.Host.Warn(line);
    }
}
