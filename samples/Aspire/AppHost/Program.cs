using Microsoft.Extensions.Configuration;

var builder = DistributedApplication.CreateBuilder(args);

var state = builder.AddCheckpoint("state");
var cache = state.AddRedisConnection("cache");
if (builder.Configuration["Data"] is { } data)
    state.WithDataDirectory(data);

builder.AddProject<Projects.Visits>("visits")
    .WithHttpEndpoint(builder.Configuration.GetValue("Port", 5080))
    .WithReference(state)
    .WithReference(cache)
    .WaitFor(state);

await builder.Build().RunAsync();
