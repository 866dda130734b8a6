using System.Runtime.CompilerServices;
using CsCheck;

namespace Checkpoint.Tests;

/// <summary>
/// Makes the cases of a property test depend on <see cref="Seed"/> alone. CsCheck's own seed fixes only the first case.
/// To repeat a failure, run the test again with the same CHECKPOINT_TEST_SEED; the seed that CsCheck prints has no effect.
/// </summary>
public static class SeededGenerators
{
    public static Gen<T> Seeded<T>(this Gen<T> generator) => new SeededGenerator<T>(generator);

    /// <summary>Several threads would draw the cases in another order each time.</summary>
    [ModuleInitializer]
    internal static void UseOneThread() => Check.Threads = 1;

    private sealed class SeededGenerator<T>(Gen<T> generator) : Gen<T>
    {
        private readonly PCG _random = new(1, (ulong)Seed.Value);

        public override T Generate(PCG pcg, Size? min, out Size size) => generator.Generate(_random, min, out size);
    }
}
