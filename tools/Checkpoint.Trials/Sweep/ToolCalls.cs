namespace Checkpoint.Trials.Sweep;

/// <summary>The command line. Most of its time is the start of a process, which no Redis command has.</summary>
internal sealed class ToolCalls(string tool, TrialHost host, SweepSetting setting, string directory, CancellationToken cancel)
{
    public SweepCall[] Calls()
    {
        var value = Path.Combine(directory, "value");
        var export = Path.Combine(directory, "sweep.export");
        File.WriteAllBytes(value, setting.Value);
        return
        [
            Call("status"),
            Call("list"),
            Call("show", setting.Filled),
            Call("get", setting.Filled, "section-0"),
            Call("put", setting.Filled, "section-0", "--file", value),
            Call("dump", setting.Filled),
            Call("verify", setting.Filled),
            Call("export", export, setting.Filled, "--replace", "--force"),
        ];
    }

    private SweepCall Call(params string[] arguments) =>
        SweepCall.Of(arguments[0], null, async _ => await ProgramRun.TextOfAsync(host.Socket, [tool, .. arguments], cancel));
}
