using Checkpoint;
using Checkpoint.Caching;
using Checkpoint.Client;
using Microsoft.AspNetCore.DataProtection;

var builder = WebApplication.CreateBuilder(args);
builder.AddCheckpointClient(); // This machine's host, unless ConnectionStrings:checkpoint names others.
builder.Services.AddCheckpointCache(); // Sessions are kept here,
builder.Services.AddSession();
builder.Services.AddDataProtection().SetApplicationName("SessionServer").PersistKeysToCheckpoint(); // and here the keys of their cookies.

var app = builder.Build();
app.UseSession();
app.Use(async (http, next) =>
{
    // If a synchronous load fails, ASP.NET Core goes on with an empty session. This one throws.
    var session = http.Session;
    await session.LoadAsync();

    // Save before the response. ASP.NET Core would save afterwards, and a crash in between would lose the change.
    http.Response.OnStarting(() => session.CommitAsync());
    await next(http);
});

app.MapGet("/", (HttpContext http, ICheckpointClient client) =>
{
    if (http.Session.GetString("name") is not { } name)
        return Results.Content("<form method=post action=login>Your name: <input name=name> <button>Log in</button></form>", "text/html");

    var pages = (http.Session.GetInt32("pages") ?? 0) + 1;
    http.Session.SetInt32("pages", pages);
    return Results.Text($"{name}, page {pages}, from process {Environment.ProcessId} through {client.HostName}");
});

app.MapPost("login", async (HttpContext http) =>
{
    http.Session.SetString("name", (await http.Request.ReadFormAsync())["name"].ToString());
    return Results.Redirect("/");
});

app.Run();
