namespace Checkpoint.Trials.Sweep;

/// <summary>The content of one scale, which all interfaces use. Its checkpoints end with their last handle.</summary>
internal sealed class SweepSetting
{
    private const int ChoiceCount = 1024;

    private readonly int[] _choices;

    /// <param name="prefix">Begins the names of its checkpoints.</param>
    public SweepSetting(SweepScale scale, string prefix, Random random)
    {
        Scale = scale;
        Prefix = prefix;
        Value = new byte[scale.Bytes];
        random.NextBytes(Value);
        _choices = [.. Enumerable.Range(0, ChoiceCount).Select(_ => random.Next(scale.Sections))];
    }

    public SweepScale Scale { get; }

    public string Prefix { get; }

    public byte[] Value { get; }

    /// <summary>The checkpoint that has the sections.</summary>
    public string Filled => $"{Prefix}-filled";

    public CheckpointAttributes Attributes => new() { Retention = TimeSpan.Zero, MaxSections = Scale.Sections + 2 };

    public static SectionId IdOf(int section) => $"section-{section}";

    /// <summary>The section, key or element of that repetition.</summary>
    public int Choose(int number) => _choices[number % ChoiceCount];

    public SectionId ChooseId(int number) => IdOf(Choose(number));
}
