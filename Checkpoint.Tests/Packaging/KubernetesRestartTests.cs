using System.Diagnostics;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The script that updates the pods, against a kubectl that keeps each pod as a file with its uid and readiness.</summary>
public sealed class KubernetesRestartTests : IDisposable
{
    /// <summary>Like the disruption budget, it allows an eviction only while both other pods are ready.</summary>
    private const string Kubectl =
        """
        #!/bin/sh
        cd "$(dirname "$0")" || exit
        case "$*" in
          *" poddisruptionbudget "*) ;;
          *" pods "*) for pod in checkpoint-?; do echo "$(cut -d' ' -f2 "$pod"):$pod"; done ;;
          *" pod "*Ready*) cat "$5" ;;
          *" pod "*) cut -d' ' -f1 "$5" ;;
          "create --raw /api/v1/namespaces/checkpoint/pods/"*/eviction" --filename -")
            pod=$(basename "$(dirname "$3")")
            grep -q "\"name\":\"$pod\"" || exit
            [ "$(grep -l True checkpoint-? | grep -vc "$pod")" = 2 ] || { echo "TooManyRequests" >&2; exit 1; }
            echo "new True" >"$pod" ;;
          "exec "*" -- checkpoint status --expect 3") ! grep -l -e False -e Degraded checkpoint-? ;;
          *) exit 64 ;;
        esac
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "Pods are evicted one by one, one that is not ready first, and none while two are down")]
    [InlineData("True True True", 0, "0 1 2", "")]
    [InlineData("True False True", 0, "1 0 2", "")]
    [InlineData("False False True", 1, "", "kubernetes-restart.sh: gave up waiting to evict checkpoint-0: TooManyRequests\n")]
    [InlineData("True True,Degraded True", 1, "", "kubernetes-restart.sh: gave up waiting to see 3 hosts hold everything: checkpoint-1\n")]
    public async Task Evicts(string readiness, int exitCode, string order, string error)
    {
        var kubectl = Path.Combine(_directory, "kubectl");
        await File.WriteAllTextAsync(kubectl, Kubectl);
        File.SetUnixFileMode(kubectl, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        foreach (var (number, ready) in readiness.Split(' ').Index())
            await File.WriteAllTextAsync(Path.Combine(_directory, $"checkpoint-{number}"), $"old {ready.Replace(',', ' ')}\n");
        var start = new ProcessStartInfo(Repository.PathOf("packaging/container/kubernetes-restart.sh"), ["checkpoint", "0"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PATH"] = $"{_directory}:/usr/bin:/bin" },
        };

        var run = await Process.RunAndCaptureTextAsync(start);

        var replaced = string.Concat(order.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(number => $"checkpoint-{number} is replaced and ready\n"));
        Assert.Equal((exitCode, replaced, error), (run.ExitStatus.ExitCode, run.StandardOutput, run.StandardError));
    }
}
