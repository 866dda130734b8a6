using Checkpoint.Trials.Upgrades;

namespace Checkpoint.Trials.Leases;

/// <summary>A trial whose applications are processes of <see cref="NodeProgram"/>.</summary>
public abstract class AkkaTrial(TrialOptions options) : Trial(options)
{
    private int _nodes;

    protected static Task<string> AskAsync(ChildProgram node, string command) => AkkaNode.AskAsync(node, command);

    /// <param name="isOld">It has the packages of the last release instead of this build.</param>
    protected async Task<ChildProgram> StartNodeAsync(bool isOld, params string[] settings)
    {
        _nodes++;
        var package = isOld ? Options.Text("package") : AppContext.BaseDirectory;
        var node = Own(AkkaNode.Start(package, Path.Combine(Site.Directory, $"akka{_nodes}.log"), settings));
        var loaded = await node.ReadLineAsync(Patience);
        if (isOld && loaded != $"{NodeProgram.AnswerPrefix}{EarlierRelease.Name}")
            throw new TrialException($"{node} has loaded the wrong release {loaded}");
        return node;
    }
}
