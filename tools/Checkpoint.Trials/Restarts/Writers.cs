using System.Collections.Concurrent;
using System.Globalization;

namespace Checkpoint.Trials.Restarts;

/// <summary>The load of a trial: a program of the C library on each node, and .NET clients of all of them.</summary>
internal static class Writers
{
    /// <summary>.NET clients; they live as long as the trial.</summary>
    private const int Remote = 2;

    /// <param name="into">Has each as soon as it writes: who ends early ends those.</param>
    /// <param name="programs">The directory of the built C programs.</param>
    /// <exception cref="TrialException">One does not begin to write.</exception>
    public static async Task StartAsync(List<IWriter> into, IReadOnlyList<TrialHost> hosts, string programs, CancellationToken cancel)
    {
        foreach (var host in hosts)
            into.Add(await NativeWriter.StartAsync($"c-{host.Name}", host, programs));
        for (var i = 1; i <= Remote; i++)
            into.Add(await RemoteWriter.StartAsync(string.Create(CultureInfo.InvariantCulture, $"net-{i}"), hosts, cancel));
    }

    /// <summary>What is there by now.</summary>
    public static IReadOnlyList<string> TakeAll(this ConcurrentQueue<string> lines)
    {
        List<string> taken = [];
        while (lines.TryDequeue(out var line))
            taken.Add(line);
        return taken;
    }
}
