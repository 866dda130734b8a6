namespace Checkpoint.Cli.Output;

/// <summary>How text looks where it goes. Not on a terminal it is plain, and as wide as it is.</summary>
/// <param name="Colour">With the few escape sequences that are in use.</param>
/// <param name="Width">Columns that a table may have.</param>
public sealed record Style(bool Colour, int Width)
{
    public static readonly Style Plain = new(false, int.MaxValue);

    public string Bold(string text) => Colour ? $"\e[1m{text}\e[0m" : text;

    public string Good(string text) => Colour ? $"\e[32m{text}\e[0m" : text;

    public string Bad(string text) => Colour ? $"\e[31m{text}\e[0m" : text;
}
