using Checkpoint.Trials.Histories;

namespace Checkpoint.Trials.Faults;

/// <summary>A program of the C library (<c>caller.c</c>) on one node.</summary>
public sealed class NativeClient(string name, TrialHost host, string program, string checkpoint, TimeSpan timeout) : ICallingClient
{
    /// <summary>A call with this timeout outlasts the host's restart, so the library could make it twice.</summary>
    public static readonly TimeSpan PatientTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Its host may have to come back first.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly ChildProgram _program =
        new(["env", $"CHECKPOINT_SOCKET={host.Socket}", $"CHECKPOINT_TIMEOUT_MS={timeout.TotalMilliseconds}", program, checkpoint]);

    public string Name => name;

    public bool OnlyReads { get; init; }

    public async Task<CallAnswer> CallAsync(PlannedCall call)
    {
        var words = (await _program.AskAsync(LineOf(call), Patience)).Split(' ');
        var read = words.Skip(3).Select(word => word == "-" ? [] : Convert.FromHexString(word));
        return new CallAnswer((AisStatus)Number(words[0]), Number(words[1]), Number(words[2]), [.. read]);
    }

    public ValueTask DisposeAsync()
    {
        _program.Dispose();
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
