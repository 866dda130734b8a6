namespace Checkpoint.Tests;

/// <summary>When a test runs. A class or a method chooses with <c>[Trait("Runs", "Alone")]</c>.</summary>
public enum TestPhase
{
    /// <summary>Beside other tests. This is the default.</summary>
    SideBySide,

    /// <summary>With nothing beside it: for tests that have a short lease, measure the whole process, or need a core.</summary>
    Alone,

    /// <summary>After all other tests.</summary>
    Last,
}
