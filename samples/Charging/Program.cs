using Akka.Actor;
using Akka.Hosting;
using Charging;
using Checkpoint;
using Checkpoint.Client;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
builder.AddCheckpointClient();
builder.Services.AddAkka("charging", akka => Charger.AddTo(akka, builder.Configuration.GetValue("idle", TimeSpan.FromSeconds(10))));

var app = builder.Build();
app.MapPut(@"/{session:regex(^\w+$):maxlength(32)}/{number:min(1)}", ChargeAsync);
await app.RunAsync();

static async Task<IResult> ChargeAsync(string session, long number, uint units, ActorSystem system, CancellationToken aborted)
{
    try
    {
        var patience = TimeSpan.FromSeconds(2);
        var charger = await system.ActorSelection("/user/charging").ResolveOne(patience, aborted);
        var usage = await charger.Ask<Usage>(new Charge(session, number, units), patience, aborted);
        return usage.Requests >= number ? Results.Ok(usage) : Results.Conflict(usage);
    }
    catch (Exception away) when (away is ActorNotFoundException or AskTimeoutException or CheckpointException)
    {
        // This instance stands by, or its term has just ended. The request's number makes it safe to repeat it at the other one.
        return Results.Text(away.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
