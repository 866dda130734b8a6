using System.ComponentModel;
using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Tests;

/// <summary>Signals to a process or process group of which a test has only the id.</summary>
public static class Signals
{
    /// <exception cref="Win32Exception">The kernel refused, as when the process is gone.</exception>
    public static void Send(int pid, Signal signal)
    {
        if (Libc.kill(pid, (int)signal) != 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError(), $"kill({pid}, {signal})");
    }
}
