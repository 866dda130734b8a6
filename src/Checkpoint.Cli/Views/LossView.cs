using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>The last loss of checkpoints, as <c>status</c> and <c>doctor</c> show it.</summary>
public static class LossView
{
    public static string TextOf(SessionProtocol.Loss loss) => $"{CheckpointsText.Of(loss.Count, loss.Names)}, found at {DurationText.OfTime(loss.FoundAt)}";

    internal static LossJson ToJson(SessionProtocol.Loss loss) => new(loss.Count, loss.FoundAt, loss.Names.Select(name => name.ToString()));
}

internal sealed record LossJson(int Checkpoints, long FoundAt, IEnumerable<string> Names);
