using System.CommandLine;
using Checkpoint.DesignBenchmark;
using Checkpoint.DesignBenchmark.Literal;

var warmUps = Number("--warm-ups", "Rounds that do not count", byDefault: 7, min: 0, max: 100);
var rounds = Number("--rounds", "Rounds whose medians are printed", byDefault: 5, min: 1, max: 100);
var turn = Number("--turn", "Milliseconds of each measurement", byDefault: 1000, min: 1, max: 60_000);
var hocon = new Option<string>("--hocon") { Description = "Akka settings for the literal design", Recursive = true };

var port = new Argument<int>("port");
var contactPort = new Argument<int>("contact-port");
var node = new Command("node") { port, contactPort };
node.Hidden = true;
node.SetAction((given, _) => LiteralNode.RunAsync(given.GetValue(port), given.GetValue(contactPort), given.GetValue(hocon) ?? ""));

const string Description = "Compares Checkpoint's synchronous writes of 1 KiB with the literal Akka.NET design: "
    + "a cluster client, a sharded entity, and a DistributedData map with WriteAll. Build it with -c Release.";
var root = new RootCommand(Description) { warmUps, rounds, turn, hocon, node };
root.SetAction(async (given, cancel) =>
{
    await using var literal = new LiteralCluster(given.GetValue(hocon) ?? "");
    await using var ours = new CheckpointCluster();
    var paths = await Task.WhenAll(literal.StartAsync(cancel), ours.StartAsync(cancel));
    var comparison = new Comparison([.. paths[0], .. paths[1]], TimeSpan.FromMilliseconds(given.GetValue(turn)));
    await comparison.RunAsync(given.GetValue(warmUps), given.GetValue(rounds), cancel);
});

// After Ctrl+C the default of 2 s may not be enough to end the servers.
return await root.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) });

static Option<int> Number(string name, string description, int byDefault, int min, int max) => new(name)
{
    Description = description,
    DefaultValueFactory = _ => byDefault,
    CustomParser = result =>
    {
        var isNumber = int.TryParse(result.Tokens[0].Value, out var number);
        if (!isNumber || number < min || number > max)
            result.AddError($"{name} must be a number from {min} to {max}.");
        return number;
    },
};
