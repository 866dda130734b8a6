namespace Checkpoint.Tests.Transcripts;

/// <summary>For tools/Checkpoint.Trials/mutants.sh, which makes a program of this folder: all transcripts with each planted fault, in one process.</summary>
internal static class MutantPlayer
{
    /// <param name="results">Gets a file FAULT with the names of the transcripts that fail, and in FAULT.said/ what came of each of these.</param>
    /// <param name="plant">Switches that fault on, and all others off.</param>
    public static void Play(string folder, string results, IEnumerable<string> faults, Action<string> plant)
    {
        var transcripts = Directory.GetFiles(folder, "*.txt").Order(StringComparer.Ordinal).Select(file => (Name: Path.GetFileNameWithoutExtension(file), Text: File.ReadAllText(file))).ToArray();
        foreach (var fault in faults)
        {
            plant(fault);
            var failed = transcripts.Select(one => (one.Name, one.Text, Played: Play(one.Text))).Where(one => one.Played != one.Text).ToArray();
            File.WriteAllLines(Path.Combine(results, fault), failed.Select(one => one.Name));
            var said = Directory.CreateDirectory(Path.Combine(results, $"{fault}.said"));
            foreach (var (name, _, played) in failed)
                File.WriteAllText(Path.Combine(said.FullName, $"{name}.txt"), played);
        }
    }

    private static string Play(string text)
    {
        try
        {
            return Transcript.Parse(text).Play().ToString();
        }
        catch (Exception e)
        {
            return e.ToString(); // It would have ended a host.
        }
    }
}
