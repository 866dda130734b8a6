using System.Runtime.CompilerServices;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Tests.Processes;

/// <summary>The secret of all hosts and clients of a test run; the environment tells it to clients, in this process and in others.</summary>
internal static class TestSecret
{
    /// <summary>Gone with what the run leaves behind (test.sh).</summary>
    public static string File { get; } = Path.Combine(Path.GetTempPath(), $"ckpt-secret-{Environment.ProcessId}");

    [ModuleInitializer]
    internal static void Make()
    {
        SecretFile.ReadOrMake(File);
        Environment.SetEnvironmentVariable("CHECKPOINT_SECRET_FILE", File);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => System.IO.File.Delete(File);
    }
}
