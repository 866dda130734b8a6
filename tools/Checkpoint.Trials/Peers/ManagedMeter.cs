using System.Buffers.Binary;
using StackExchange.Redis;

namespace Checkpoint.Trials.Peers;

/// <summary>Measures with .NET clients in this process, as <c>measure.c</c> does with those of C.</summary>
public sealed class ManagedMeter(TrialHost host, Func<PeerService, RedisServers> serversOf) : IPeerMeter
{
    public async Task<PeerSample> MeasureAsync(PeerRow row, PeerService service, string name, CancellationToken cancel)
    {
        try
        {
            await using var connection = await ConnectAsync(row, service, name, cancel);
            var contents = Enumerable.Range(0, row.Clients).Select(section => Content(section, row.Bytes)).ToList();
            foreach (var (section, content) in contents.Index()) // Valkey is very slow with many WAITs on one connection.
                await connection.OverwriteAsync(section, content);
            await LoopsAsync(row, connection, contents, PeerOptions.WarmUp, cancel);
            var sample = await LoopsAsync(row, connection, contents, PeerOptions.Duration, cancel);
            for (var section = 0; section < row.Clients; section++)
                if (!(await connection.ReadAsync(section)).Span.SequenceEqual(contents[section]))
                    throw new TrialException($"{row.Name} on {service}: what was read back is not what was written last");
            return sample;
        }
        catch (Exception fault) when (fault is CheckpointException or RedisException or TimeoutException)
        {
            throw new TrialException($"{row.Name} on {service}: {fault.Message}");
        }
    }

    private async Task<IPeerConnection> ConnectAsync(PeerRow row, PeerService service, string name, CancellationToken cancel) => service == PeerService.Checkpoint
        ? await CheckpointConnection.ConnectAsync(host, name, row.Clients, row.Bytes, cancel)
        : await RedisConnection.ConnectAsync(serversOf(service).Port, name, row.Clients, service == PeerService.RedisPool ? PeerRow.PoolSize : 1);

    private static async Task<PeerSample> LoopsAsync(PeerRow row, IPeerConnection connection, List<byte[]> contents, TimeSpan duration, CancellationToken cancel)
    {
        var since = Stopwatch.GetTimestamp();
        var latencies = await Task.WhenAll(contents.Select((content, section) => Task.Run(LoopAsync(section, content), cancel)));
        return PeerSample.Of([.. latencies.SelectMany(each => each)], Stopwatch.GetElapsedTime(since));

        Func<Task<List<TimeSpan>>> LoopAsync(int section, byte[] content) => async () =>
        {
            var taken = new List<TimeSpan>();
            while (Stopwatch.GetElapsedTime(since) < duration)
            {
                cancel.ThrowIfCancellationRequested();
                var begun = Stopwatch.GetTimestamp();
                if (row.Operation == PeerOperation.Read)
                    await connection.ReadAsync(section);
                else
                    await connection.OverwriteAsync(section, Changed(content));
                taken.Add(Stopwatch.GetElapsedTime(begun));
            }

            return taken;
        };
    }

    private static byte[] Content(int section, int bytes) => [.. Enumerable.Range(0, bytes).Select(i => (byte)((i * 167) ^ (i >> 8) ^ section))];

    /// <summary>No two writes of a client have the same bytes: their number is at both ends.</summary>
    private static byte[] Changed(byte[] content)
    {
        var number = BinaryPrimitives.ReadInt64LittleEndian(content) + 1;
        BinaryPrimitives.WriteInt64LittleEndian(content, number);
        BinaryPrimitives.WriteInt64LittleEndian(content.AsSpan(content.Length - sizeof(long)), number);
        return content;
    }
}
