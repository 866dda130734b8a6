using System.Text;
using Checkpoint.Protocol;
using Checkpoint.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>tools/Checkpoint.Fuzz does the same under the guidance of coverage.</summary>
public sealed class RequestParserTests
{
    private const string Valid = "*2\r\n$3\r\nGET\r\n$4\r\na\r\nb\r\n*0\r\n\r\nSET \"a\\x41\\n\" 'it\\'s'  c\n*1\r\n$0\r\n\r\n";

    [Fact(DisplayName = "Arrays and inline commands are read in pieces of any size")]
    public void Pieces() =>
        Assert.All(Enumerable.Range(1, Valid.Length), size => Assert.Equal(["GET|a\r\nb", "SET|aA\n|it's|c", ""], Parse(Valid, size)));

    [Fact(DisplayName = "Mutated input is read or refused in the same way, however it is cut")]
    public void Mutations()
    {
        var random = new Random(61);
        string[] parts =
            ["*", "$", "-", "\r\n", "\n", "\"", "'", "\\", "\\x", "0", "1", "9999999999", "9223372036854775807", "\0", "\u00ff", ""];
        for (var round = 0; round < 10_000; round++)
        {
            var input = Valid;
            for (var changes = random.Next(1, 5); changes > 0; changes--)
                input = input.Remove(random.Next(input.Length), 1).Insert(random.Next(input.Length), parts[random.Next(parts.Length)]);
            Assert.Equal(Parse(input, input.Length), Parse(input, random.Next(1, 9)));
        }
    }

    [Fact(DisplayName = "An announced length allocates nothing")]
    public void Announced()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Empty(Parse("*65536\r\n$16000000\r\nabc", 5));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    private static List<string> Parse(string input, int size)
    {
        var parser = new RequestParser { MaxBytes = 16 << 20 };
        List<string> requests = [];
        try
        {
            foreach (var piece in Encoding.Latin1.GetBytes(input).Chunk(size))
                for (ReadOnlyMemory<byte> rest = piece; parser.Next(ref rest) is { } request;)
                    requests.Add(string.Join('|', request.Select(Encoding.Latin1.GetString)));
        }
        catch (Exception refused) when (refused is WireFormatException or ReplyException)
        {
            requests.Add(refused.Message);
        }

        return requests;
    }
}
