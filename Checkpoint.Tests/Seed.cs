using System.Globalization;
using System.Security.Cryptography;
using Xunit.Abstractions;

namespace Checkpoint.Tests;

/// <summary>The seed for all that tests choose by chance. It is fixed, so that a run of CI can be repeated.</summary>
public static class Seed
{
    /// <summary>CHECKPOINT_TEST_SEED sets another number, or draws one if it is "random".</summary>
    public static int Value { get; } = Environment.GetEnvironmentVariable("CHECKPOINT_TEST_SEED") switch
    {
        null or "" => 1,
        "random" => Draw(),
        var number => int.Parse(number, CultureInfo.InvariantCulture),
    };

    public static Random Printed(ITestOutputHelper output)
    {
        output.WriteLine($"CHECKPOINT_TEST_SEED={Value}");
        return new Random(Value);
    }

    /// <summary>A property test has no output of its own, so the number goes to that of the run.</summary>
    private static int Draw()
    {
        var seed = RandomNumberGenerator.GetInt32(int.MaxValue);
        Console.WriteLine($"CHECKPOINT_TEST_SEED={seed}");
        return seed;
    }
}
