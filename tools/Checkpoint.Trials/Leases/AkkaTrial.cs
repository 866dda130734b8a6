namespace Checkpoint.Trials.Leases;

/// <summary>A trial whose applications are processes of <see cref="NodeProgram"/>.</summary>
public abstract class AkkaTrial(TrialOptions options) : Trial(options)
{
    private int _nodes;

    protected static Task<string> AskAsync(ChildProgram node, string command) => AkkaNode.AskAsync(node, command);

    protected async Task<ChildProgram> StartNodeAsync(bool isOld, params string[] settings)
    {
        _nodes++;
        var package = isOld ? Options.Text("old-package") : AppContext.BaseDirectory;
        var node = Own(AkkaNode.Start(package, Path.Combine(Site.Directory, $"akka{_nodes}.log"), settings));
        var release = await node.ReadLineAsync(Patience);
        if (isOld != (release == $"{NodeProgram.AnswerPrefix}0.7"))
            throw new TrialException($"{node} has loaded the wrong release {release}");
        return node;
    }
}
