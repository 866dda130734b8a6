namespace Checkpoint.Trials.Sweep;

/// <summary>A running <c>sweep.c</c>, which has the calls of the C library.</summary>
internal sealed class NativeCalls(string program, TrialHost door, SweepSetting setting) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly (string Name, RedisStep? Peer)[] Rows =
    [
        ("initialize, finalize", null),
        ("open, close", RedisStep.Exists),
        ("open asynchronously, close", RedisStep.Exists),
        ("create, unlink, close", RedisStep.CreateAndDelete),
        ("status", RedisStep.Size),
        ("set retention", RedisStep.Expire),
        ("create, delete a section", RedisStep.CreateAndDelete),
        ("set expiration", RedisStep.Expire),
        ("overwrite", RedisStep.Set),
        ("write", RedisStep.SetRange),
        ("read", RedisStep.Get),
        ("iterate, per section", RedisStep.Scan),
        ("set the active replica", RedisStep.Wait),
        ("asynchronous write", RedisStep.Set with { Waits = false }),
        ("write, synchronize", RedisStep.Set),
        ("write, synchronize asynchronously", RedisStep.Set),
        ("write, callback", RedisStep.Set),
    ];

    private readonly ChildProgram _child = new(
    [
        "env", $"CHECKPOINT_SOCKET={door.Socket}", program, setting.Prefix,
        $"{setting.Scale.Bytes}", $"{setting.Scale.Sections}", $"{setting.Scale.Handles}", $"{setting.Choose(0)}",
    ]);

    public int Pid => _child.Pid;

    public IEnumerable<SweepCall> Calls => Rows.Select(row => new SweepCall(row.Name, row.Peer, time => RunAsync(row.Name, time)));

    public Task ReadyAsync() => _child.ReadLineAsync(Patience);

    /// <summary>Asks through each tracked handle once, which waits until that handle is attached again.</summary>
    /// <returns>The number of handles.</returns>
    public Task<long> UseAllHandlesAsync() => RunAsync("use all handles", TimeSpan.Zero);

    public void Dispose() => _child.Dispose();

    private async Task<long> RunAsync(string name, TimeSpan time) =>
        long.Parse(await _child.AskAsync($"{time.TotalMilliseconds:0} {name}", Patience), CultureInfo.InvariantCulture);
}
