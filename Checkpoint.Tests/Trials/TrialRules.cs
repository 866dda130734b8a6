using System.Text.RegularExpressions;
using Checkpoint.Tests.Tidy;
using Checkpoint.Trials.Commands;

namespace Checkpoint.Tests.Trials;

/// <summary>A trial that nothing runs stops working unnoticed.</summary>
public sealed partial class TrialRules
{
    private const string Folder = "tools/Checkpoint.Trials";

    private static readonly Dictionary<string, string> ReasonsForNoShortForm = new()
    {
        ["run.sh gossip"] = "needs root, and is too slow for the suite; GossipSpec has its first step",
        ["run.sh partition"] = "needs root, and is too slow for the suite",
        ["haproxy.sh"] = "needs root and HAProxy, and waits for real timeouts",
        ["kubernetes.sh"] = "needs Kubernetes",
        ["run.sh etcd"] = "needs root, and is too slow for the suite",
        ["run.sh relay-cost"] = "is too slow for the suite, and shares its parts with run.sh relays",
        ["run.sh waiters"] = "is too slow for the suite, because each round waits for the hosts to be idle",
        ["pacemaker.sh"] = "boots machines with systemd",
        ["packages.sh"] = "boots a machine with systemd",
        ["three-machines.sh"] = "boots five machines with systemd, and builds the packages",
        ["trimmed.sh"] = "packs the client and compiles a program with it",
    };

    [Fact(DisplayName = "Every script, trial of run.sh and figure of measure.sh has either a short form or a reason for none")]
    public void Short_forms()
    {
        var specs = Repository.Read("Checkpoint.Tests/Trials/TrialSpecs.cs");
        var trials = Repository.Files
            .Where(file => Path.GetDirectoryName(file) == Folder && Path.GetExtension(file) == ".sh")
            .Select(file => Path.GetFileName(file))
            .Concat(TrialCommands.All.Select(trial => $"run.sh {trial.Name}"))
            .Concat(CasesOf("measure.sh").Select(figure => $"measure.sh {figure}"))
            .ToHashSet();

        Assert.Superset(new HashSet<string> { "handovers.sh", "run.sh pause", "measure.sh idle" }, trials);
        Assert.Equal(
            ReasonsForNoShortForm.Keys.Order(),
            trials.Where(trial => !specs.Contains($"\"{trial} ", StringComparison.Ordinal)).Order());
    }

    private static IEnumerable<string> CasesOf(string script) =>
        CaseLabel().Matches(Repository.Read($"{Folder}/{script}")).SelectMany(label => label.Groups[1].Value.Split(" | "));

    [GeneratedRegex(@"^  ([a-z][a-z |-]*)\)", RegexOptions.Multiline)]
    private static partial Regex CaseLabel();
}
