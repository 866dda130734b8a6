using Checkpoint.Protocol;

namespace Checkpoint.Fuzz;

/// <summary>Decoders that are fuzzed together, and what an input of them looks like.</summary>
public abstract class Target
{
    /// <summary>A message may cost a multiple of its bytes (objects, texts), never of a number that it names.</summary>
    private const int AllocatedPerByteMax = 256;

    /// <summary>The source files whose lines count: everything between the bytes and what they say.</summary>
    public abstract IReadOnlySet<string> Files { get; }

    /// <summary>Methods in these files that no input can reach.</summary>
    public abstract IReadOnlySet<string> Elsewhere { get; }

    /// <summary>What may be allocated whatever the length of the input.</summary>
    protected abstract long AllocatedMax { get; }

    public static Target Of(string name) => name switch
    {
        "client" => new ClientTarget(),
        "link" => new LinkTarget(),
        "resp" => new RespTarget(),
        "host-message" => new HostMessageTarget(),
        "hyperloglog" => new HyperLogLogTarget(),
        "streams" => new StreamTarget(),
        "pages" => new PagesTarget(),
        "export" => new ExportTarget(),
        "mirror" => new MirrorTarget(),
        _ => throw new ArgumentException($"there is no target {name}; run.sh lists them", nameof(name)),
    };

    /// <summary>The first corpus.</summary>
    /// <param name="goldenFiles">The directory below which they are.</param>
    public abstract IEnumerable<byte[]> Seeds(string goldenFiles);

    /// <summary>Mends the lengths in <paramref name="input"/> at which it would end else.</summary>
    public abstract void Fit(byte[] input);

    /// <summary>Decodes the input as it is, and again with its lengths corrected: most mutations would otherwise be refused at a frame's header.</summary>
    /// <exception cref="InvalidOperationException">The decoder did what it must not; any other exception is a finding as well.</exception>
    public async Task RunAsync(byte[] input)
    {
        byte[] fitted = [.. input];
        Fit(fitted);
        await CheckAsync(input);
        if (!fitted.AsSpan().SequenceEqual(input))
            await CheckAsync(fitted);
    }

    /// <exception cref="WireFormatException">The input was refused, as it may be.</exception>
    protected abstract Task DecodeAsync(ReadOnlyMemory<byte> input);

    /// <summary>The messages of a file of lines "NAME HEX".</summary>
    protected static IEnumerable<byte[]> Golden(string directory, string file) =>
        File.ReadLines(Path.Combine(directory, file))
            .Where(line => !line.StartsWith('#') && line.Contains(' '))
            .Select(line => Convert.FromHexString(line[(line.IndexOf(' ') + 1)..]));

    private async Task CheckAsync(ReadOnlyMemory<byte> input)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            await DecodeAsync(input);
        }
        catch (WireFormatException)
        {
            // The one way to refuse; the peer is cut off.
        }

        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        if (allocated > AllocatedMax + ((long)AllocatedPerByteMax * input.Length))
            throw new InvalidOperationException($"{allocated} bytes were allocated for an input of {input.Length}");
    }
}
