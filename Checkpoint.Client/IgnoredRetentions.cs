using System.Collections.Concurrent;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>Warns once when an open names another retention than its checkpoint has.</summary>
internal sealed class IgnoredRetentions
{
    private const int RememberedMax = 1024;

    /// <summary>The open has succeeded already, so it does not wait long for the sake of a warning.</summary>
    private static readonly TimeSpan QuestionTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(IncarnationId Incarnation, TimeSpan Wanted), bool> _checked = new();

    public async ValueTask CheckAsync(CheckpointClient client, ICheckpoint opened, TimeSpan wanted)
    {
        if (AreEqual(opened.Attributes.Retention, wanted))
            return;
        if (_checked.Count >= RememberedMax)
            _checked.Clear();
        var isFirst = _checked.TryAdd((opened.Incarnation, wanted), true);
        if (!isFirst)
            return;

        // An open tells only the retention of the creation, and somebody may have set the wanted one since.
        var question = client.Calls.Make(new SessionProtocol.ShowCheckpoint(opened.Name), QuestionTimeout);
        var answer = await client.Calls.RunAsync(question, CancellationToken.None).ConfigureAwait(false);
        var present = (answer.Body as SessionProtocol.CheckpointDetail)?.ToDetails().Retention ?? opened.Attributes.Retention;
        if (AreEqual(present, wanted))
            return;
        CheckpointClient.Warn(
            client,
            $"Checkpoint '{opened.Name}' exists with Retention {ModelConversions.RetentionText(present)}, "
                + $"so {ModelConversions.RetentionText(wanted)} has no effect. Change it with SetRetentionAsync or 'checkpoint retention'.");
    }

    private static bool AreEqual(TimeSpan one, TimeSpan other) => AisTime.FromTimeSpan(one) == AisTime.FromTimeSpan(other);
}
