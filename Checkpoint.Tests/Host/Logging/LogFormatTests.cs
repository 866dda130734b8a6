using System.Text.Json.Nodes;
using Akka.Event;
using Checkpoint.Host.Logging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using AkkaLevel = Akka.Event.LogLevel;
using Level = Microsoft.Extensions.Logging.LogLevel;

namespace Checkpoint.Tests.Host.Logging;

public sealed class LogFormatTests
{
    private static readonly InvalidOperationException Cause = new("broken\nbadly");
    private static readonly LogLine Line = new(DateTime.UnixEpoch, AkkaLevel.WarningLevel, "n1", "Some.Class", "/user/a", "\"one\"\n<0>two", Cause.ToString());

    [Theory(DisplayName = "For systemd a line has its priority and no time, and no message can begin another one")]
    [InlineData(AkkaLevel.DebugLevel, "<7>DEBUG")]
    [InlineData(AkkaLevel.InfoLevel, "<6>INFO ")]
    [InlineData(AkkaLevel.WarningLevel, "<4>WARN ")]
    [InlineData(AkkaLevel.ErrorLevel, "<3>ERROR")]
    public void Systemd(AkkaLevel level, string beginning) => Assert.Equal(
        $"{beginning} n1 Some.Class /user/a: \"one\" ; <0>two | System.InvalidOperationException: broken ; badly",
        LineFormat.Format(Line with { Level = level }, LogFormat.Systemd));

    [Theory(DisplayName = "A line of JSON has the fields and values that Microsoft's JSON console formatter gives the same event")]
    [InlineData(AkkaLevel.DebugLevel, Level.Debug)]
    [InlineData(AkkaLevel.InfoLevel, Level.Information)]
    [InlineData(AkkaLevel.WarningLevel, Level.Warning)]
    [InlineData(AkkaLevel.ErrorLevel, Level.Error)]
    public void Json(AkkaLevel level, Level theirLevel)
    {
        using var services = new ServiceCollection().AddLogging(log => log.AddJsonConsole(json => json.TimestampFormat = "'1970-01-01T00:00:00.000Z'")).BuildServiceProvider();
        using var written = new StringWriter();
        services.GetServices<ConsoleFormatter>().Single(formatter => formatter.Name == ConsoleFormatterNames.Json).Write(
            new LogEntry<KeyValuePair<string, object?>[]>(theirLevel, Line.Category, 0, [new("Node", "n1"), new("Source", "/user/a")], Cause, (_, _) => Line.Message), null, written);
        var theirs = JsonNode.Parse(written.ToString())!;
        theirs["State"]!.AsObject().Remove("Message"); // The array's ToString().

        var ours = LineFormat.Format(Line with { Level = level }, LogFormat.Json);

        Assert.DoesNotContain('\n', ours);
        Assert.Equal(theirs.ToJsonString(), JsonNode.Parse(ours)!.ToJsonString());
    }

    [Fact(DisplayName = "A message that is cut in the middle of a character is JSON still, and says how often it came")]
    public void Cut_and_repeated()
    {
        var repeated = new RepeatedLines(TimeProvider.System);
        var line = LogLine.Of(new Warning("s", typeof(Akka.Cluster.Member), "x" + string.Concat(Enumerable.Repeat("\U0001F600", 100_000))), "n1");
        Assert.Equal((true, false), (repeated.Admits(line), repeated.Admits(line)));

        var message = (string)JsonNode.Parse(LineFormat.Format(Assert.Single(repeated.All()), LogFormat.Json))!["Message"]!;

        Assert.InRange(message.Length, 8_000, 8_300);
        Assert.Contains(" ... (1 more like this in ", message, StringComparison.Ordinal);
    }
}
