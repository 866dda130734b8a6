namespace Checkpoint.DesignBenchmark;

/// <summary>One row of the result: a way to write and read the numbered sections of a checkpoint.</summary>
internal sealed record WritePath(
    string Name, Servers Servers, Func<int, byte[], ValueTask> WriteAsync, Func<int, ValueTask<ReadOnlyMemory<byte>>> ReadAsync);
