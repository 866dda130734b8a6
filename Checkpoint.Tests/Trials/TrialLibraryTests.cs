using System.Globalization;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Trials;

/// <summary>The shell functions that the trials share.</summary>
public sealed class TrialLibraryTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("tr-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(DisplayName = "The usage of a process is read while its threads exit, and its context switches never fall")]
    public async Task Exiting_threads()
    {
        Needs.Require("python3");
        var run = await RunAsync("""
            mkfifo "$run/started"
            python3 -c '
            import threading, time
            print(flush=True)
            while True:
                threads = [threading.Thread(target=lambda: [time.sleep(0.001) for _ in range(10)]) for _ in range(8)]
                [thread.start() for thread in threads]
                [thread.join() for thread in threads]' >"$run/started" &
            pids=($!)
            trap kill_hosts EXIT
            read -r <"$run/started" # Until then the process may exec, which fails a read of its memory map.
            for _ in {1..100}; do usage "${pids[0]}"; done
            """);

        Assert.True(run.ExitCode == 0, run.Error);
        var switches = run.Out.TrimEnd().Split('\n').Select(line => long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture)).ToList();
        Assert.Equal(100, switches.Count);
        Assert.Equal(switches.Order(), switches);
    }

    [Fact(DisplayName = "A trial names the line of a command that ends it silently, and of no failure that it handles")]
    public async Task Silent_failure()
    {
        var run = await RunAsync("""
            handled=$(false) || true
            fail() { sh -c 'exit 3'; }
            fail
            """);

        Assert.Equal((3, $"trial.sh: exit code 3 at {_folder}/trial.sh:3\n"), (run.ExitCode, run.Error));
    }

    private async Task<NativeRun> RunAsync(string commands)
    {
        var script = Path.Combine(_folder, "trial.sh");
        await File.WriteAllTextAsync(script, $". \"$1/common.bash\"; . \"$1/hosts.bash\"; run=$2\n{commands}\n");
        return await NativeRun.OfAsync(
            "bash", [script, Repository.PathOf("tools/Checkpoint.Trials/lib"), _folder], socket: "", TimeSpan.FromMinutes(1));
    }
}
