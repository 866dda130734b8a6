using Checkpoint.Protocol;
using Checkpoint.Redis;

namespace Checkpoint.Fuzz;

/// <summary>What a Redis client sends. The first byte of an input is the size of the reads, which must not change the outcome.</summary>
public sealed class RespTarget : Target
{
    public override IReadOnlySet<string> Files { get; } = new HashSet<string> { "RequestParser.cs", "InlineRequest.cs" };

    public override IReadOnlySet<string> Elsewhere { get; } = new HashSet<string>();

    protected override long AllocatedMax => 4 << 20;

    public override IEnumerable<byte[]> Seeds(string goldenFiles) =>
    [
        [0, .. "*2\r\n$3\r\nGET\r\n$1\r\nk\r\n*0\r\n*1\r\n$0\r\n\r\n"u8],
        [3, .. "SET \"a\\x41\\n\" 'b\\'' c\r\n"u8],
        [7, .. "*65536\r\n$60000000\r\nabc"u8],
    ];

    public override void Fit(byte[] input)
    {
        // The lengths are decimal, so mutations often leave them valid.
    }

    protected override Task DecodeAsync(ReadOnlyMemory<byte> input) =>
        input.IsEmpty || OutcomeOf(input[1..], input.Span[0] + 1) == OutcomeOf(input[1..], input.Length)
            ? Task.CompletedTask
            : throw new InvalidOperationException("the requests depend on how their bytes arrive");

    private static int OutcomeOf(ReadOnlyMemory<byte> input, int readBytes)
    {
        var (parser, outcome) = (new RequestParser { MaxBytes = 64 << 20 }, default(HashCode));
        try
        {
            for (var at = 0; at < input.Length; at += readBytes)
            {
                for (var read = input.Slice(at, Math.Min(readBytes, input.Length - at)); parser.Next(ref read) is { } request;)
                {
                    outcome.Add(RequestParser.BytesOf(request));
                    foreach (var argument in request)
                        outcome.AddBytes(argument);
                }
            }
        }
        catch (Exception refused) when (refused is WireFormatException or ReplyException)
        {
            outcome.Add(refused.Message);
        }

        return outcome.ToHashCode();
    }
}
