namespace Checkpoint.Trials.Leases;

/// <summary>A trial whose applications are processes of <see cref="NodeProgram"/>.</summary>
public abstract class AkkaTrial(TrialOptions options) : Trial(options)
{
    private int _nodes;

    protected static async Task<string> AskAsync(ChildProgram node, string command) =>
        (await node.AskAsync(command, Patience))[NodeProgram.AnswerPrefix.Length..];

    protected async Task<ChildProgram> StartNodeAsync(bool isOld, params string[] settings)
    {
        _nodes++;
        var log = Path.Combine(Site.Directory, $"akka{_nodes}.log");
        var package = isOld ? Options.Text("old-package") : AppContext.BaseDirectory;

        // Tiered compilation keeps an idle process busy for a long time, which would hide the cost of leases.
        string[] command = ["env", "DOTNET_TieredCompilation=0", Environment.ProcessPath!, "akka", package, .. settings];
        var node = Own(new ChildProgram(command, Log));
        var release = await node.ReadLineAsync(Patience);
        if (isOld != (release == $"{NodeProgram.AnswerPrefix}0.7"))
            throw new TrialException($"{node} has loaded the wrong release {release}");
        return node;

        bool Log(string line)
        {
            if (line.StartsWith(NodeProgram.AnswerPrefix, StringComparison.Ordinal))
                return false;
            File.AppendAllLines(log, [line]);
            return true;
        }
    }
}
