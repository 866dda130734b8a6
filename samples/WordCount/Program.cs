using Checkpoint;
using Checkpoint.Client;
using WordCount;

const string Usage = """
    WordCount worker --name NAME --contact HOST:PORT... --file FILE --piece line|64k [--hold-file FILE]
    WordCount print     slots on standard input, lines "count word" on standard output
    """;

using var stop = new CancellationTokenSource();
Console.CancelKeyPress += (_, pressed) =>
{
    pressed.Cancel = true;
    stop.Cancel();
};

try
{
    switch (args.FirstOrDefault())
    {
        case "worker":
            await new Worker(WorkerFrom(new Arguments(args[1..], "--name", "--contact", "--file", "--piece", "--hold-file")), TimeProvider.System, Console.Out)
                .RunAsync(stop.Token);
            return 0;
        case "print":
            CountPrinter.Print(Console.OpenStandardInput(), Console.OpenStandardOutput());
            return 0;
        default:
            Console.Error.WriteLine(Usage);
            return 2;
    }
}
catch (FormatException wrong)
{
    Console.Error.WriteLine($"WordCount: {wrong.Message}");
    return 2;
}
catch (Exception fault) when (fault is CheckpointException or InvalidOperationException or IOException or OperationCanceledException)
{
    Console.Error.WriteLine($"WordCount: {fault.Message}");
    return 1;
}

static WorkerOptions WorkerFrom(Arguments given) => new(
    given.One("--name"),
    given.All("--contact"),
    given.One("--file"),
    given.Piece("--piece"),
    new HoldFile(given.All("--hold-file").FirstOrDefault("")));
