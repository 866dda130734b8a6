using System.Globalization;
using Checkpoint;
using Checkpoint.Demonstration;

const string Usage = """
    Checkpoint.Demonstration --file FILE --piece line|64k --kills N --seed N --directory DIR --host-program FILE
                             [--native-worker FILE --command-line FILE] [--keep hosts]
    """;

using var stop = new CancellationTokenSource();
Console.CancelKeyPress += (_, pressed) =>
{
    pressed.Cancel = true;
    stop.Cancel();
};

try
{
    var given = new Arguments(
        args, "--file", "--piece", "--kills", "--seed", "--directory", "--host-program", "--native-worker", "--command-line", "--keep");
    await new FailoverRun(OptionsFrom(given), TimeProvider.System, Console.Out).RunAsync(stop.Token);
    return 0;
}
catch (FormatException wrong)
{
    Console.Error.WriteLine($"demonstration: {wrong.Message}\n{Usage}");
    return 2;
}
catch (Exception fault) when (fault is CheckpointException or InvalidOperationException or IOException or OperationCanceledException)
{
    Console.Error.WriteLine($"demonstration: {fault.Message}");
    return 1;
}

static DemonstrationOptions OptionsFrom(Arguments given) => new(
    given.One("--file"),
    given.One("--piece"),
    given.Piece("--piece"),
    Number(given, "--kills"),
    Number(given, "--seed"),
    given.One("--directory"),
    given.One("--host-program"),
    given.All("--native-worker") is [var worker, ..] ? worker : null,
    given.All("--command-line") is [var commandLine, ..] ? commandLine : null,
    given.All("--keep") switch
    {
        [] => false,
        ["hosts"] => true,
        var other => throw new FormatException($"--keep {string.Join(' ', other)}: the only value is hosts"),
    });

static int Number(Arguments given, string name) => int.TryParse(given.One(name), CultureInfo.InvariantCulture, out var number)
    ? number
    : throw new FormatException($"{name} {given.One(name)} is not a number");
