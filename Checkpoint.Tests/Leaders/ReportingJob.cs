using System.Diagnostics;
using Checkpoint.Client;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Tests.Leaders;

/// <summary>The leader job of a child application. It prints "job FENCING STEP TIMESTAMP", and stops as the setting <c>Job</c> says.</summary>
internal sealed class ReportingJob(LeaderTerm term, IConfiguration settings) : BackgroundService
{
    public static readonly string[] Kinds = ["token", "stop", "slow"];

    private readonly TaskCompletionSource _told = new();

    public override Task StopAsync(CancellationToken cancellationToken)
    {
        if (settings["Job"] == "stop")
            _told.SetResult();
        return base.StopAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Report("started");
        await _told.Task.WaitAsync(settings["Job"] == "stop" ? default : stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Report("told");
        if (settings["Job"] == "slow")
            await Task.Delay(TimeSpan.FromSeconds(1.5), TimeProvider.System, CancellationToken.None);
        Report("ended");
    }

    private void Report(string step) => Console.WriteLine($"job {term.Fencing} {step} {Stopwatch.GetTimestamp()}");
}
