using System.Runtime.InteropServices;
using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Simulation;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Native;

/// <summary>The C library finds what a host shows where the host has put it.</summary>
public sealed class ShownTests : IDisposable
{
    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 1024, 0, 4, 16, 16);

    private readonly string _path = Path.GetTempFileName();
    private readonly SimShown _shown = new(slots: 64);
    private readonly IncarnationId _checkpoint = new(Guid.NewGuid());
    private (string Name, string Value)[] _variables = [];

    public void Dispose() => File.Delete(_path);

    [Fact(DisplayName = "A C program reads what is shown; for everything else, and for ranges that a profile may refuse, it asks the host")]
    public async Task Layout()
    {
        _shown.Sections.ServeUntil(long.MaxValue);
        Show("", "default");
        Show("number 1", "0123456789");
        Show("gone", "gone");
        _shown.Sections.Hide(_checkpoint, new ContentOp.DeleteSection(new SectionId("gone")));

        Assert.Equal(
            ["'default'", "'0123456789'", "'345'", "'89'", "''", "ask", "ask", "ask", "ask", "ask"],
            await ReadAsync(
                ["", "0", "-1"], ["number 1", "0", "16"], ["number 1", "3", "3"], ["number 1", "8", "8"], ["number 1", "10", "-1"],
                ["number 1", "11", "-1"], ["number 1", "8", "9"], ["number 1", "1", "0"], ["number 2", "0", "-1"], ["gone", "0", "-1"]));

        Show("large", new string('x', ShownLayout.DataMaxBytes + 1), expiration: 77);
        Assert.Equal([$"{ShownLayout.DataMaxBytes + 1} bytes until 77, written 5"], await ReadAsync(["large", "0", "-1"]));

        _shown.Sections.ServeUntil(1);
        Assert.Equal(["ask"], await ReadAsync(["number 1", "0", "-1"]));
        _shown.Sections.ServeUntil(long.MaxValue);
        _shown.Sections.HideAll(_checkpoint);
        Assert.Equal(["ask"], await ReadAsync(["number 1", "0", "-1"]));
        Show("number 1", "again");
        Assert.Equal(["'again'"], await ReadAsync(["number 1", "0", "-1"]));
        _shown.Sections.HideAll();
        Assert.Equal(["ask"], await ReadAsync(["number 1", "0", "-1"]));
        Show("number 1", "at last");
        Assert.Equal(["'at last'"], await ReadAsync(["number 1", "0", "-1"]));
        _shown.Memory.Write(ShownLayout.AliveAt, 1ul); // As if the kernel had marked the mutex.
        Assert.Equal(["ask"], await ReadAsync(["number 1", "0", "-1"]));
    }

    [Fact(DisplayName = "A C program does not read shared memory under a lease that ended while CLOCK_MONOTONIC stood still")]
    public async Task Suspended()
    {
        using var suspend = await SimulatedSuspend.CreateAsync();
        _variables = suspend.Variables;
        Show("state", "stale");
        suspend.Begin();
        _shown.Sections.ServeUntil(System.Diagnostics.Stopwatch.GetTimestamp() + 1);

        Assert.Equal(["ask"], await ReadAsync(["state", "0", "-1"]));
    }

    private void Show(string id, string text, long expiration = AisTime.End)
    {
        var table = new SectionTable(Attributes, 0);
        var section = new SectionId(id);
        table.Apply(new ContentOp.CreateSection(section, expiration, System.Text.Encoding.ASCII.GetBytes(text)), 1, 5);
        _shown.Sections.Show(_checkpoint, section.Bytes.Span, table.Find(section.Bytes.Span), Attributes.MaxSectionSize);
    }

    private async Task<string[]> ReadAsync(params string[][] ranges)
    {
        var bytes = new byte[_shown.Memory.ByteLength];
        _shown.Memory.ReadSpan(0, bytes.AsSpan());
        await File.WriteAllBytesAsync(_path, bytes);
        var run = await NativeRun.OfAsync(
            NativeBuild.PathOf("shown"), [_path, Convert.ToHexString(_checkpoint.Value.ToByteArray()), .. ranges.SelectMany(range => range)], socket: "",
            TimeSpan.FromSeconds(60), _variables);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        return run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
