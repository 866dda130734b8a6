using System.Text.Json;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>The last loss of checkpoints, as <c>status</c> and <c>doctor</c> show it.</summary>
public static class LossView
{
    public static string TextOf(SessionProtocol.Loss loss) => $"{CheckpointsText.Of(loss.Count, loss.Names)}, found at {DurationText.OfTime(loss.FoundAt)}";

    /// <param name="loss">Null: there was none, or the host is older than the question.</param>
    public static void WriteJson(Utf8JsonWriter json, SessionProtocol.Loss? loss)
    {
        if (loss is null)
        {
            json.WriteNull("lastLoss");
            return;
        }

        json.WriteStartObject("lastLoss");
        json.WriteNumber("checkpoints", loss.Count);
        json.WriteNumber("foundAt", loss.FoundAt);
        json.WriteStartArray("names");
        foreach (var name in loss.Names)
            json.WriteStringValue(name.ToString());
        json.WriteEndArray();
        json.WriteEndObject();
    }
}
