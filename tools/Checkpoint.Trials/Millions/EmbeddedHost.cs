using System.Text.Json;
using Checkpoint.Hosting;

namespace Checkpoint.Trials.Millions;

/// <summary>An application with a host in its process, and the runtime's default collector. It takes the settings that <c>checkpointd</c> would be given.</summary>
internal static class EmbeddedHost
{
    public static async Task RunAsync(IEnumerable<string> arguments, CancellationToken stop)
    {
        var settings = arguments.Select(argument => argument.Split('=', 2)).Where(pair => pair.Length == 2).ToDictionary(pair => pair[0], pair => pair[1]);
        var options = new CheckpointHostOptions
        {
            DataDirectory = settings["checkpoint.data-directory"],
            Port = int.Parse(settings["akka.remote.checkpoint-tcp.port"], System.Globalization.CultureInfo.InvariantCulture),
            Hocon = string.Join('\n', settings.Select(setting => $"{setting.Key} = {(setting.Value.StartsWith('[') ? setting.Value : JsonSerializer.Serialize(setting.Value))}")),
        };
        await using var host = await CheckpointHost.StartAsync(options, cancel: stop);
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
    }
}
