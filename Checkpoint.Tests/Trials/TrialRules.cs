using System.Text.RegularExpressions;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Trials;

/// <summary>A trial that nothing runs stops working unnoticed.</summary>
public sealed partial class TrialRules
{
    private const string Folder = "tools/Checkpoint.Trials";

    private static readonly Dictionary<string, string> ReasonsForNoShortForm = new()
    {
        ["failover.sh --fault gossip"] = "needs root, and is too slow for the suite; GossipSpec has its first step",
        ["failover.sh --fault partition"] = "needs root, and is too slow for the suite",
        ["haproxy.sh"] = "needs root and HAProxy, and waits for real timeouts",
        ["kubernetes.sh"] = "needs Kubernetes",
        ["measure.sh etcd"] = "needs root, and is too slow for the suite",
        ["measure.sh relay"] = "is too slow for the suite, and shares its parts with relays.sh",
        ["measure.sh waiters"] = "is too slow for the suite, because each round waits for the hosts to be idle",
        ["mutants.sh"] = "compiles a copy of the sources; ./test.sh --mutants runs it",
        ["pacemaker.sh"] = "boots machines with systemd",
        ["packages.sh"] = "boots a machine with systemd",
        ["three-machines.sh"] = "needs root and overlay mounts, and builds the packages",
        ["trimmed.sh"] = "packs the client and compiles a program with it",
    };

    [Fact(DisplayName = "Every trial, fault of failover.sh and figure of measure.sh has either a short form or a reason for none")]
    public void Short_forms()
    {
        var specs = Repository.Read("Checkpoint.Tests/Trials/TrialSpecs.cs");
        var trials = Repository.Files
            .Where(file => Path.GetDirectoryName(file) == Folder && Path.GetExtension(file) == ".sh")
            .Select(file => Path.GetFileName(file))
            .Concat(CasesOf("failover.sh").Select(kind => $"failover.sh --fault {kind}"))
            .Concat(CasesOf("measure.sh").Select(figure => $"measure.sh {figure}"))
            .ToHashSet();

        Assert.Superset(new HashSet<string> { "faults.sh", "failover.sh --fault pause", "measure.sh idle" }, trials);
        Assert.Equal(
            ReasonsForNoShortForm.Keys.Order(),
            trials.Where(trial => !specs.Contains($"\"{trial} ", StringComparison.Ordinal)).Order());
    }

    private static IEnumerable<string> CasesOf(string script) =>
        CaseLabel().Matches(Repository.Read($"{Folder}/{script}")).SelectMany(label => label.Groups[1].Value.Split(" | "));

    [GeneratedRegex(@"^  ([a-z][a-z |-]*)\)", RegexOptions.Multiline)]
    private static partial Regex CaseLabel();
}
