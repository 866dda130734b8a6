using System.Text.Json.Serialization;
using Checkpoint;
using Checkpoint.Client;
using StackExchange.Redis;

// The app host provides the connection strings of both clients.
var builder = WebApplication.CreateBuilder(args);
builder.AddCheckpointClient();
var cache = builder.Configuration.GetConnectionString("cache") ?? throw new InvalidOperationException("Start this project through AppHost.");
await using var redis = await ConnectionMultiplexer.ConnectAsync(cache);

var app = builder.Build();
app.MapGet("/", async (ICheckpointClient client, string name = "stranger") =>
{
    await using var visitors = await client.OpenOrCreateAsync("visitors");
    var previous = await visitors.TryReadAsync("last", VisitorJson.Default.Visitor);
    await visitors.SetAsync("last", new Visitor(name), VisitorJson.Default.Visitor);

    var visits = await redis.GetDatabase().StringIncrementAsync("visits");
    return $"Visit {visits}: {name}, after {previous?.Name ?? "nobody"}\n";
});
await app.RunAsync();

internal sealed record Visitor(string Name);

[JsonSerializable(typeof(Visitor))]
internal sealed partial class VisitorJson : JsonSerializerContext;
