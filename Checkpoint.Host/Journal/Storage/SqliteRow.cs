namespace Checkpoint.Host.Journal;

/// <summary>An event as the journal's table has it.</summary>
/// <param name="Message">The event's bytes.</param>
/// <param name="Manifest">What <paramref name="Serializer"/> (its id) reads them by.</param>
/// <param name="Writer">Of the run that wrote it, as Akka names it.</param>
internal sealed record SqliteRow(string PersistenceId, long SequenceNumber, byte[] Message, string Manifest, int Serializer, string Writer);
