using System.Text;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Streams;

namespace Checkpoint.Cli;

/// <summary>Everything of the process that a command touches, so that a test can stand in for it.</summary>
/// <param name="output">Data only: results, and nothing else.</param>
/// <param name="error">Progress and messages.</param>
/// <param name="size">Of the terminal that <paramref name="output"/> is.</param>
public sealed class Terminal(
    Stream output, TextWriter error, Stream input, bool outputIsTerminal, bool errorIsTerminal, Func<string, string?> environment, TimeProvider clock,
    Func<CancellationToken>? readerGone = null, Func<(int Columns, int Rows)>? size = null)
{
    /// <summary>Raw section bytes go here; flush <see cref="Out"/> before.</summary>
    public Stream Output { get; } = output;

    /// <summary>Text for <see cref="Output"/>, UTF-8 without a mark, flushed by <see cref="Flush"/>.</summary>
    public TextWriter Out { get; } = new StreamWriter(output, new UTF8Encoding(false), 16 * 1024, leaveOpen: true) { NewLine = "\n" };

    public TextWriter Error { get; } = error;

    public Stream Input { get; } = input;

    /// <summary>Progress that rewrites its line is for people only.</summary>
    public bool ErrorIsTerminal { get; } = errorIsTerminal;

    /// <summary>What is shown there can be shown anew.</summary>
    public bool OutputIsTerminal { get; } = outputIsTerminal && environment("TERM") != "dumb";

    /// <summary>Of results: in colours on a terminal that is not dumb, unless NO_COLOR is set (no-color.org), and within its width.</summary>
    public Style Style => new(OutputIsTerminal && string.IsNullOrEmpty(environment("NO_COLOR")), Size.Columns);

    /// <summary>What fits on the terminal; without one there is no limit.</summary>
    public (int Columns, int Rows) Size => outputIsTerminal && size?.Invoke() is { Columns: > 0, Rows: > 0 } known ? known : (int.MaxValue, int.MaxValue);

    public TimeProvider Clock { get; } = clock;

    /// <summary>Cancelled when nobody will read <see cref="Output"/> any more; for commands that write only now and then.</summary>
    public CancellationToken ReaderGone() => readerGone?.Invoke() ?? CancellationToken.None;

    public static Terminal OfProcess() => new(
        StandardStreams.Output(),
        new StreamWriter(StandardStreams.Error(), new UTF8Encoding(false)) { AutoFlush = true, NewLine = "\n" },
        Console.OpenStandardInput(),
        !Console.IsOutputRedirected,
        !Console.IsErrorRedirected,
        Environment.GetEnvironmentVariable,
        TimeProvider.System,
        StandardStreams.OutputReaderGone,
        StandardStreams.OutputSize);

    public string? Variable(string name) => environment(name);

    public void Flush()
    {
        Out.Flush();
        Output.Flush();
    }
}
