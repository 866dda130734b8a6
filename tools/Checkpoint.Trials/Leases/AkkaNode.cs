namespace Checkpoint.Trials.Leases;

/// <summary>Starts and asks processes of <see cref="NodeProgram"/>.</summary>
internal static class AkkaNode
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>The first line of the node names the release of its package.</summary>
    /// <param name="package">The folder of the Checkpoint.AkkaHosting that it loads.</param>
    public static ChildProgram Start(string package, string log, string[] settings)
    {
        // Tiered compilation keeps an idle process busy for a long time, which would hide the cost of leases.
        return new(["env", "DOTNET_TieredCompilation=0", Environment.ProcessPath!, "akka", package, .. settings], Log);

        bool Log(string line)
        {
            if (line.StartsWith(NodeProgram.AnswerPrefix, StringComparison.Ordinal))
                return false;
            File.AppendAllLines(log, [line]);
            return true;
        }
    }

    public static async Task<string> AskAsync(ChildProgram node, string command) =>
        (await node.AskAsync(command, Patience))[NodeProgram.AnswerPrefix.Length..];

    public static Task<int[]> CountAsync(IEnumerable<ChildProgram> nodes, string what) =>
        Task.WhenAll(nodes.Select(async node => int.Parse(await AskAsync(node, what), CultureInfo.InvariantCulture)));
}
