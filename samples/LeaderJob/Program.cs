using System.Globalization;
using System.Text;
using Checkpoint;
using Checkpoint.Client;

var builder = Host.CreateApplicationBuilder(args);
builder.AddCheckpointClient();
builder.Services.AddLeaderJob<Invoices>("invoices"); // Start this program twice, and kill the one that prints.
await builder.Build().RunAsync();

internal sealed class Invoices(ICheckpoint progress) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var saved = await progress.TryReadAsync("last", cancel: stoppingToken);
        var last = saved is { } digits ? long.Parse(digits.Span, CultureInfo.InvariantCulture) : 0;
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Console.WriteLine($"invoice {++last}");
            await progress.SetAsync("last", Encoding.UTF8.GetBytes($"{last}"), cancel: stoppingToken);
        }
    }
}
