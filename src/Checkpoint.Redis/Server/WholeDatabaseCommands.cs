namespace Checkpoint.Redis;

/// <summary>DBSIZE, FLUSHDB and FLUSHALL, which do not pass through a database's queue as one command.</summary>
internal static class WholeDatabaseCommands
{
    public static async Task<Reply> CountAsync(Client client)
    {
        var handle = await AdmittedDatabase(client).HandleAsync();
        return await handle.CountAsync();
    }

    /// <summary>Laravel selects its cache's database, ignores a refusal, and would then flush the database that has its locks.</summary>
    /// <param name="isAll">All databases that the user may write, instead of the selected one.</param>
    public static async Task<Reply> FlushAsync(Client client, byte[][] arguments, bool isAll)
    {
        var server = client.Server;
        var user = client.Account!;
        var command = isAll ? "FLUSHALL" : "FLUSHDB";
        if (client.Selection.WasRefused)
        {
            server.Host.Warn($"{command} of the Redis user {user.Name} is refused, because it followed a refused SELECT. "
                + $"The user has {user.Grants.Count} database(s); 'checkpoint users set FILE {user.Name} --databases 16' gives it more");
            throw ReplyException.Refusal($"{command} would empty database {client.Selection.Number}, because the last SELECT was refused");
        }

        var selected = AdmittedDatabase(client);
        var databases = isAll ? user.Grants.Where(grant => grant.MayWrite).Distinct().Select(server.DatabaseOf) : [selected];
        var began = server.Host.Clock.GetTimestamp();
        var names = isAll ? "all its databases" : user.Grants[client.Selection.Number].Name;

        // A flush that fails, or whose host dies, may have deleted keys too.
        server.Host.Inform($"The Redis user {user.Name} at {client.Address} has sent {command} for {names}.");
        var reply = await DatabaseCommands.FlushAsync(databases, arguments, client.Source, client.ArrivedAt);
        client.Statistics.OnRun(arguments, server.Host.Clock.GetElapsedTime(began));
        return reply;
    }

    private static Database AdmittedDatabase(Client client)
    {
        client.Source.Check(client.ArrivedAt);
        if (client.Source.Refusal is { } refusal)
            throw new ReplyException(refusal);
        return client.Selection.Database;
    }
}
