using System.Diagnostics;
using System.Globalization;
using Checkpoint.Trials.Histories;

namespace Checkpoint.Trials.Faults;

/// <summary>A program of the C library (<c>caller.c</c>) on one node.</summary>
public sealed class NativeClient : ICallingClient
{
    /// <summary>Its host may have to come back first.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly Process _process;

    private NativeClient(string name, Process process) => (Name, _process) = (name, process);

    public string Name { get; }

    public bool OnlyReads { get; private init; }

    public static NativeClient Start(string name, TrialHost host, string program, string checkpoint, TimeSpan timeout, bool onlyReads)
    {
        var start = new ProcessStartInfo(program, [checkpoint]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment["CHECKPOINT_SOCKET"] = host.Socket;
        start.Environment["CHECKPOINT_TIMEOUT_MS"] = timeout.TotalMilliseconds.ToString(CultureInfo.InvariantCulture);
        return new NativeClient(name, Process.Start(start)!) { OnlyReads = onlyReads };
    }

    public async Task<CallAnswer> CallAsync(PlannedCall call)
    {
        await _process.StandardInput.WriteLineAsync(LineOf(call));
        await _process.StandardInput.FlushAsync();
        try
        {
            var line = await _process.StandardOutput.ReadLineAsync().WaitAsync(Patience) ?? throw new TrialException($"{Name} has ended");
            var words = line.Split(' ');
            return new CallAnswer((AisStatus)Number(words[0]), Number(words[1]), Number(words[2]), [.. words.Skip(3).Select(word => word == "-" ? [] : Convert.FromHexString(word))]);
        }
        catch (TimeoutException)
        {
            throw new TrialException($"{Name} has not answered for {Patience}: {LineOf(call)}");
        }
    }

    public ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            _process.Kill();
        _process.Dispose();
        return ValueTask.CompletedTask;
    }

    private static long Number(string word) => long.Parse(word, CultureInfo.InvariantCulture);

    private static string LineOf(PlannedCall call)
    {
        var section = call.Parts[0].Section;
        return (call.IsLarge ? "large " : "") + call.Kind switch
        {
            OperationKind.Create => string.Create(
                CultureInfo.InvariantCulture,
                $"create {section} {Convert.ToHexStringLower(call.Parts[0].Data)} {(call.Expires is { } at ? AisTime.FromUtc(at) : AisTime.End)}"),
            OperationKind.Delete => $"delete {section}",
            OperationKind.Open => $"open {section}",
            OperationKind.OpenOrCreate => $"open-or-create {section}",
            OperationKind.Unlink => $"unlink {section}",
            OperationKind.Overwrite => $"overwrite {section} {Convert.ToHexStringLower(call.Parts[0].Data)}",
            OperationKind.Write => $"write {string.Join(' ', call.Parts.Select(part => $"{part.Section} {part.Offset} {Convert.ToHexStringLower(part.Data)}"))}",
            _ => $"read {string.Join(' ', call.Parts.Select(part => $"{part.Section} {part.Offset} {part.Size}"))}",
        };
    }
}
