using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Checkpoint.DesignBenchmark;

/// <summary>The processes of one cluster. Disposing of it kills them.</summary>
internal sealed class Servers : IDisposable
{
    public static readonly string DotNet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());

    private readonly List<Process> _processes = [];

    public double CpuMicroseconds => _processes.Sum(process => process.TotalProcessorTime.TotalMicroseconds);

    public void Add(Process process) => _processes.Add(process);

    public void Dispose()
    {
        _processes.ForEach(process => process.Kill());
        foreach (var process in _processes)
        {
            process.WaitForExit();
            process.Dispose();
        }
    }
}
