using Accounts;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Checkpoint;
using Checkpoint.Client;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
var hosts = CheckpointClientOptions.Parse(builder.Configuration.GetConnectionString("checkpoint") ?? "");
var port = builder.Configuration.GetValue("port", 8111);
var seeds = builder.Configuration.GetValue("seeds", "8111,8112").Split(',');

// The processes of this application form an Akka cluster of their own. The Checkpoint hosts are not members of it.
builder.Services.AddAkka("bank", akka => akka
    .AddHocon(Settings(port, hosts.SecretFile), HoconAddMode.Prepend)
    .AddHocon(builder.Configuration["hocon"] ?? "", HoconAddMode.Prepend)
    .WithCheckpointLease()
    .WithClustering(new ClusterOptions { SeedNodes = [.. seeds.Select(seed => $"akka.tcp://bank@127.0.0.1:{seed}")] })
    .WithShardRegion<Account>(
        "accounts",
        (_, _, services) => name => services.Props<Account>(name),
        Parts.Shards,
        new ShardOptions { StateStoreMode = StateStoreMode.DData }));

// The client runs in that actor system, and reaches the hosts' receptionists with a ClusterClient.
builder.AddCheckpointClient((services, options) => options with { ActorSystem = services.GetRequiredService<ActorSystem>() });

// Further parts of the accounts have the connection strings checkpoint-2, checkpoint-3 and so on.
var connections = builder.Configuration.GetSection("ConnectionStrings").GetChildren();
var further = connections.Count(one => one.Key.StartsWith("checkpoint-", StringComparison.Ordinal));
var keys = Enumerable.Range(2, further).Select(number => $"{number}").ToList();
foreach (var key in keys)
{
    _ = builder.Configuration.GetConnectionString($"checkpoint-{key}") ?? throw new WrongPartsException($"checkpoint-{key} is missing");
    builder.AddKeyedCheckpointClient(key);
}

builder.Services.AddSingleton(services => new Parts(
    [services.GetRequiredService<ICheckpointClient>(), .. keys.Select(key => services.GetRequiredKeyedService<ICheckpointClient>(key))]));

await using var app = builder.Build();
var account = app.MapGroup("/{name:alpha:maxlength(32)}");
account.MapGet("", (string name) => AskAsync(new GetBalance(name)));
account.MapPut("/{number:min(1)}", (string name, long number, int amount) => AskAsync(new Deposit(name, number, amount)));
await app.StartAsync();
var exitCode = await OpenPartsAsync(app.Lifetime.ApplicationStopping);
await app.WaitForShutdownAsync();
return exitCode;

async Task<int> OpenPartsAsync(CancellationToken stopping)
{
    while (!stopping.IsCancellationRequested)
    {
        try
        {
            await app.Services.GetRequiredService<Parts>().OpenAsync(CancellationToken.None);
            break;
        }
        catch (CheckpointException away) when (away.Status is AisStatus.TryAgain or AisStatus.Timeout)
        {
            // Each call has waited for its timeout, so this loop needs no pause.
            await Console.Error.WriteLineAsync($"Accounts waits for its clusters: {away.Message}", stopping);
        }
        catch (WrongPartsException wrong)
        {
            await Console.Error.WriteLineAsync($"Accounts cannot start: {wrong.Message}", stopping);
            app.Lifetime.StopApplication();
            return 1;
        }
    }

    return 0;
}

async Task<IResult> AskAsync(IAccountCommand command)
{
    var region = app.Services.GetRequiredService<ActorRegistry>().Get<Account>();
    try
    {
        return await region.Ask<IAccountReply>(command, TimeSpan.FromSeconds(5)) switch
        {
            Statement statement => Results.Ok(statement),
            OutOfOrder refused => Results.Conflict(refused),
            var unavailable => Results.Json<object>(unavailable, statusCode: StatusCodes.Status503ServiceUnavailable),
        };
    }
    catch (AskTimeoutException)
    {
        // Sharding loses the messages for a dead process, so the caller must retry.
        return Results.Json(new Unavailable("the account did not answer"), statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}

static string Settings(int port, string secretFile) => $$"""
    akka.loglevel = WARNING
    akka.log-dead-letters = off
    akka.cluster.sharding.rebalance-interval = 2s

    # The hosts accept only connections that prove their secret, which Akka's default transport cannot do.
    akka.remote.enabled-transports = ["akka.remote.checkpoint-tcp"]
    akka.remote.checkpoint-tcp {
      transport-class = "Checkpoint.Transport.SocketTransport, Checkpoint.Transport"
      hostname = "127.0.0.1"
      port = {{port}}
      role = client
      secret-file = "{{secretFile}}"
    }

    # One of two processes is no majority, so a lease in the Checkpoint Service decides which one continues.
    akka.cluster.split-brain-resolver {
      active-strategy = lease-majority
      stable-after = 5s
      lease-majority.lease-implementation = akka.coordination.lease.checkpoint
      lease-majority.release-after = 10s
    }

    # A process that cannot get the lease stops, so it waits long enough for a failover of the hosts.
    akka.coordination.lease.checkpoint.lease-operation-timeout = 30s
    """;
