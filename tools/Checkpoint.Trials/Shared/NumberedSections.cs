namespace Checkpoint.Trials;

/// <summary>The ids and contents of the trials that fill one checkpoint with very many sections.</summary>
public static class NumberedSections
{
    public const int Bytes = 200;

    public static CheckpointAttributes AttributesOf(int bytes = Bytes) => new() { MaxSections = int.MaxValue, MaxSectionSize = bytes };

    public static string IdOf(int number) => $"section-{number}";

    /// <summary>The section's number is at its start, and the rest does not compress.</summary>
    public static byte[] ContentOf(int number, int bytes = Bytes)
    {
        var content = new byte[bytes];
        var state = (uint)number;
        for (var at = 0; at < bytes; at++)
        {
            state = unchecked((state * 1_664_525) + 1_013_904_223);
            content[at] = (byte)(state >> 24);
        }

        BitConverter.TryWriteBytes(content, number);
        return content;
    }
}
