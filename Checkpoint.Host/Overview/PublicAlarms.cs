using Checkpoint.Protocol;

namespace Checkpoint.Host.Overview;

/// <summary>Alarms as the live page shows them without the secret: with no name of a checkpoint, and no error of the journal's server.</summary>
public static class PublicAlarms
{
    private const int TextMaxChars = 500;

    /// <param name="self">The address of the host that has raised it.</param>
    public static AlarmSummary Of(Alarm alarm, string self)
    {
        var text = alarm.PublicText ?? AlarmKind.Of(alarm.Kind).PublicText(alarm, self);
        return new(alarm.Kind, alarm.Subject, Shortened(text));
    }

    /// <summary>What the unlocked page shows instead.</summary>
    /// <returns>Null if the public text will do.</returns>
    public static AlarmSummary? PrivateOf(Alarm alarm, string self)
    {
        if (Of(alarm, self).Text.Contains(alarm.What, StringComparison.Ordinal))
            return null;

        // The page shows the alarms of all hosts in one list.
        var text = alarm.What.Contains("this host", StringComparison.Ordinal) ? $"{self}: {alarm.What}" : alarm.What;
        return new(alarm.Kind, alarm.PrivateSubject is { } subject ? Shortened(subject) : alarm.Subject, Shortened(text));
    }

    internal static string Shortened(string text) => text.Length > TextMaxChars ? $"{text[..TextMaxChars]}…" : text;
}
